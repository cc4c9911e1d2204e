// SPDX-License-Identifier: Apache-2.0
//
// A prediction of maps by a classifier of pixels, or by a network of objects.
#include <algorithm>

#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "trainer/api/predict_ahead.h"
#include "trainer/api/predictions.h"
#include "trainer/evaluation/verdict/object_measures.h"
#include "trainer/evaluation/verdict/verdict.h"
#include "trainer/model/pixels/pixel_mapping.h"
#include "trainer/model/pixels/pixel_parcels.h"
#include "trainer/prediction/map_run.h"

namespace frag::trainer {
namespace {

// An empty field is as bright as the background in training. A frame far below that had no light.
void require_light(const std::optional<Levels>& given, const std::optional<Levels>& trained) {
  constexpr double kTimesDarker = 3, kLeastGap = 10;
  if (!given || !trained || kTimesDarker * given->high + kLeastGap > trained->low) return;
  throw Error(
      Errc::bad_input,
      Notice("black_frame", "it is far darker than any background in training",
             {"unless it is a blank frame, give the levels of its camera with {}", {{"range"}}}));
}

class PixelPrediction final : public MapRun {
 public:
  PixelPrediction(const std::string& name, PixelClassifier& classifier, double seconds_of_pixel,
                  const PredictInput& input, const PredictOptions& options)
      : MapRun(name, classifier.card, classifier.labels, input, options),
        name_(name),
        classifier_(classifier),
        seconds_of_pixel_(seconds_of_pixel) {
    require_views(classifier, options.views);
  }

 private:
  Computing computing() override { return {&parcels_, classifier_.packed_in}; }

  void compute_ahead(const PredictReader& reader) override {
    ComputingAhead(*this, reader).compute();
  }

  std::int64_t shrink() const override {
    return classifier_.patches ? classifier_.patches->factor
                               : std::max<std::int64_t>(1, card().shrink);
  }

  Mapping map(const Picture& picture, bool with_probabilities) override {
    const auto mapping = std::make_shared<PixelMapping>(
        classifier_, *picture.pixels,
        PixelsWanted{with_probabilities, options().features, options().views},
        MapScope{picture.region.get(), !options().compute_all, seconds_of_pixel_});
    return {mapping, [this, &picture, mapping](std::vector<PictureRemark>& remarks) {
              remarks = remarks_on_pixels(picture);
              return std::move(*mapping).finish();
            }};
  }

  std::vector<PictureRemark> remarks_on_pixels(const Picture& picture) const {
    constexpr std::int64_t kEdgeForLevels = 256;
    const DecodedSource& pixels = *picture.pixels;
    InputShape shape = shape_of(classifier_.card);
    shape.edge = kEdgeForLevels;
    FragmentSet overview(shape);
    pixels.whole ? overview.add(*pixels.whole, 0, 0)
                 : overview.add(overview_of_slide(picture, kEdgeForLevels), 0, 0);
    LevelCounter levels;
    levels.add(overview);
    require_light(levels.levels(), card().levels);
    std::vector<PictureRemark> found;
    compare_pixels(classifier_.card, picture, levels, found);
    if (has_trained_on(card(), picture))
      found.push_back({{"trained_image", "the model has learned from this image"}});
    return found;
  }

  static void remark_on_objects(const Verdict& verdict) {
    if (!verdict.objects) tell_remark({"this model's counts and sizes are untested"});
    if (verdict.warns_of("scarce")) tell_remark({"some classes of this model are untested", true});
    if (of_objects::are_unreliable(verdict))
      tell_remark(
          {"in its test, this model made many mistakes, or its counts or sizes were off by more "
           "than 10 %; see its report",
           true});
  }

  void remark_on_model() override {
    if (!classifier_.familiarity)
      tell_remark(
          {"this model has no record of what its training images looked like, so it cannot mark "
           "new ones as unfamiliar"});
    const Json& json = classifier_.card.verdict;
    if (separated().by == Separated::By::shape)
      tell_remark(
          {"objects are separated by their shape, which is untested, and fails for long or closely "
           "packed ones; look at the outlines of <map>"_spelled});
    if (json.is_null()) return;
    const Verdict verdict = verdict_of_figures(json, classes(), name_);
    if (separated().by == Separated::By::depth) return remark_on_objects(verdict);
    const bool tested_shares = verdict.maps && verdict.maps->complete > 0;
    // A study has a count of its own.
    const bool advises = options().points_table.empty() && options().result_folder.empty();
    if (advises && !tested_shares) {
      tell_remark({{"untested_shares",
                    "this model's area fractions are untested",
                    {"test and correct them with {}", {{"points"}}}}});
    } else if (advises && verdict.warns_of("shares")) {
      tell_remark({{"wrong_shares",
                    "in its test, some of this model's area fractions were far off",
                    {"correct them with {}", {{"points"}}}},
                   true});
    }
    if (counts_all_classes() && verdict.warns_of("partial")) {
      tell_remark(
          {"its labels covered only a part of the images, but these area fractions are of "
           "the whole " +
               std::string(has_regions() ? "region" : "image") + ": every pixel counts as one of " +
               one_line(join(classifier_.card.classes, ", "), 200) +
               ", even if it shows something else",
           true});
    }
  }

  const std::string& name_;
  PixelClassifier& classifier_;
  const double seconds_of_pixel_;
  PixelParcels parcels_{classifier_, options().views};
};

}  // namespace

Predictions predict_pixels(const std::string& name, PixelClassifier& classifier,
                           double seconds_of_pixel, const PredictInput& input,
                           const PredictOptions& options) {
  return PixelPrediction(name, classifier, seconds_of_pixel, input, options).run();
}

}  // namespace frag::trainer
