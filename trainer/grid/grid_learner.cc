// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/grid_learner.h"

#include "trainer/grid/feature_parts.h"
#include "trainer/grid/fit_parts.h"
#include "trainer/grid/viewed_parts.h"
#include "trainer/nn/data_parallel/group.h"

namespace frag::trainer {

// The other ranks of a worker help only with rounds.
rounds::Abilities GridLearner::kinds() const {
  if (Group::current() != nullptr) return {kFeatureParts, kViewedParts};
  return {kFeatureParts, kViewedParts, kFitParts};
}

Classifier& GridLearner::classifier_for(const PartInput& input,
                                        std::optional<Precision> precision) {
  if (classifier_ && made_from_ == std::pair(input.digest, precision)) return *classifier_;
  const std::string what = "the weights of the job";
  classifier_.reset();
  Classifier made = classifier_of(model_card_from_json(input.weights.layout.card, what),
                                  input.weights, what, input.module);
  packed_in_ = made.pack(precision);
  made_from_ = {input.digest, precision};
  return classifier_.emplace(std::move(made));
}

ComputedPart GridLearner::compute(const std::string& kind, const PartInput& input) {
  if (kind == kFitParts) return compute_fit(input);
  if (kind != kFeatureParts && kind != kViewedParts) return Learner::compute(kind, input);
  ComputedPart part =
      kind == kFeatureParts
          ? compute_features(classifier_for(input, {}).network, input)
          : compute_viewings(classifier_for(input, viewing_options(input.common).precision), input);
  part.head["precision"] = name_of(packed_in_);
  return part;
}

}  // namespace frag::trainer
