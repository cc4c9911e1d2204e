// SPDX-License-Identifier: Apache-2.0
//
// What `fragtrain worker` can do: train in rounds, and compute the parts of other jobs.
#pragma once

#include <optional>
#include <string>

#include "trainer/grid/local_training/network_learner.h"
#include "trainer/model/classifier.h"
#include "trainer/model/pixels/pixel_classifier.h"

namespace frag::trainer {

class GridLearner : public NetworkLearner {
 public:
  using NetworkLearner::NetworkLearner;

  rounds::Abilities kinds() const override;
  ComputedPart compute(const std::string& kind, const PartInput& input) override;

 private:
  Classifier& classifier_for(const PartInput& input, std::optional<Precision> precision);

  ComputedPart predict(const PartInput& input);

  // The model of the last part, cached for the next. `made_from_` has its digest and precision.
  std::optional<Classifier> classifier_;  // at most one of this and `of_pixels_` is set
  std::optional<PixelClassifier> of_pixels_;
  std::pair<std::string, std::optional<Precision>> made_from_;
  Precision packed_in_ = Precision::full;
};

}  // namespace frag::trainer
