// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/mask_run.h"

#include "libfrag/base/digest.h"
#include "libfrag/base/option_names.h"
#include "libfrag/dataset/recipe/label_pattern.h"
#include "libfrag/operations/tables.h"
#include "trainer/prediction/map_run.h"

namespace frag::trainer {
namespace {

// Given masks leave nothing to compute.
class NoParts final : public ImageParts {
 public:
  std::size_t size() const override { return 0; }
  double seconds_of(std::size_t /*part*/) const override { return 0; }
  ComputedPart compute(std::size_t /*part*/, Parcel* /*parcel*/) const override { return {}; }
  void take(std::size_t /*part*/, const ComputedPart& /*result*/) override {}
  double passed_over() const override { return 0; }
};

class MaskRun final : public MapRun {
 public:
  MaskRun(const ModelCard& card, const PredictInput& input, const PredictOptions& options)
      : MapRun(card.model, card, card.labels, input, options) {}

 private:
  // No key covers the content of masks, so such a run takes nothing from an earlier one.
  Computing computing() override { return {nullptr, Precision::full, random_hex(16)}; }

  Mapping map(const Picture& picture, bool /*with_probabilities*/) override {
    return {std::make_shared<NoParts>(), [this, &picture](std::vector<PictureRemark>& remarks) {
              remarks = picture.remarks;
              return map_of_mask(input().masks, card(), picture, remarks);
            }};
  }
};

}  // namespace

Predictions measure_given_masks(const std::vector<std::string>& places, const std::string& masks,
                                const PredictOptions& options) {
  if (const std::string problem = pattern_problem(masks); !problem.empty())
    throw Error(Errc::usage, "<masks> "_spelled + problem);
  if (!is_per_source(masks) && !names_outlines(masks) &&
      (places.size() != 1 || std::filesystem::is_directory(places.front())))
    throw Error(Errc::usage,
                "<masks> must name a file for each image, as in 'masks/{stem}.png'"_spelled);
  if (!options.invitation.empty() || !options.part.empty() || options.probability_map ||
      options.features || !options.separate.empty() || options.views != 1)
    throw Error(
        Errc::usage,
        "given masks need no grid, views or separation, and have no probabilities or features");
  operations::Table(operations::Measuring{options, masks}).check();
  GivenMasks given{masks, options.missing_masks == "empty"};
  const ModelCard card = card_of_masks(places, given);
  const std::string methods =
      "The objects were those of masks or outlines from another program, which "
      "libfrag " FRAG_VERSION " measured without testing them.";
  const PredictInput input{places, {}, card.model, {methods}, given};
  return MaskRun(card, input, options).run();
}

}  // namespace frag::trainer
