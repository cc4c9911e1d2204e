// SPDX-License-Identifier: Apache-2.0
//
// `fragtrain predict` with a classifier of pixels.
#include <algorithm>
#include <cmath>
#include <future>
#include <map>

#include "libfrag/base/shell_word.h"
#include "libfrag/base/text.h"
#include "trainer/commands/predict_run.h"
#include "trainer/evaluation/verdict/pixel_verdict.h"
#include "trainer/fit/pixel_weights.h"
#include "trainer/model/predict/picture_groups.h"
#include "trainer/model/predict/point_draw.h"
#include "trainer/model/predict/read_ahead.h"

namespace frag::trainer {
namespace {

const PredictArguments& checked_for_pixels(const PredictArguments& arguments) {
  if (!arguments.fragments.empty() || arguments.angles != "0" || arguments.views != 1 ||
      !arguments.invitation.empty() || arguments.outline_form == kTiles) {
    throw Error(Errc::usage, arguments.weights +
                                 " classifies pixels, on this machine; leave out --fragments, "
                                 "--angles, --views, --geojson-form and --invitation");
  }
  return arguments;
}

class PixelPrediction {
 public:
  explicit PixelPrediction(const PredictArguments& arguments)
      : arguments_(checked_for_pixels(arguments)),
        classifier_(open_pixel_classifier(arguments.weights, arguments.precision)),
        run_(arguments, classifier_.card, true),
        group_rule_(arguments.places, arguments.group, !arguments.group.empty()) {
    if (!arguments.points.empty())
      points_.emplace(arguments.points, classifier_, arguments.count, arguments.seed);
    if (!arguments.by_group.empty()) by_group_.emplace(arguments.by_group);
  }

  void run() {
    run_.write_row(ClassAreas::header({"image", "group"}, classes()));
    run_.read(true, std::bind_front(&PixelPrediction::take, this));
    remark_on_verdict();
    Json groups = Json::array();
    if (by_group_) by_group_->write(ClassAreas::header({"group", "images"}, classes()));
    for (const auto& [name, areas] : groups_) {
      groups.push_back(areas.json({{"group", name}, {"images", areas.images()}}, classes()));
      if (by_group_) by_group_->write(areas.line({name, std::to_string(areas.images())}));
    }
    if (by_group_) by_group_->commit();
    if (points_ && all_.images() > 0) write_points(*points_);
    std::vector<std::string> shares;
    for (const double share : all_.shares())
      shares.push_back(classes()[shares.size()] + " " + format_fixed(100 * share, 1) + " %");
    run_.finish(std::move(images_), {{"groups", std::move(groups)}},
                count_of(all_.images(), "image") + ": " + join(shares, ", "), all_.images());
  }

 private:
  const std::vector<std::string>& classes() const { return classifier_.card.classes; }

  void take(std::span<const Picture> pictures, Progress& progress) {
    std::vector<std::string> groups(pictures.size());
    std::vector<std::promise<PixelMap>> maps(pictures.size());
    for_each_picture(pictures, [&](std::size_t i) {
      try {
        groups[i] = group_of(pictures[i]);
        maps[i].set_value(map_of(pictures[i], progress));
      } catch (const Error&) {
        maps[i].set_exception(std::current_exception());
      }
    });
    for (std::size_t i = 0; i < pictures.size(); ++i)
      run_.attempt(pictures[i],
                   [&] { record(pictures[i], groups[i], maps[i].get_future().get()); });
  }

  // Empty if it has none.
  std::string group_of(const Picture& picture) const {
    if (picture.source || !arguments_.group.empty()) return group_rule_.group_of(picture);
    if (!by_group_) return {};
    throw Error(Errc::usage,
                "--by-group needs the groups; add an expression that finds them in the names, as "
                "in --group '([^/]+)/'");
  }

  PixelMap map_of(const Picture& picture, Progress& progress) {
    const auto all = static_cast<std::uint64_t>(picture.tiling.width() * picture.tiling.height());
    std::uint64_t done = 0;
    return map_pixels(classifier_, *picture.pixels, [&](std::uint64_t pixels) {
      done += pixels;
      progress.say(picture.name + ": " + std::to_string(100 * done / all) + " %");
    });
  }

  void record(const Picture& picture, const std::string& group, const PixelMap& map) {
    PictureFiles::Written written;
    if (run_.files() != nullptr) written = run_.files()->write(picture, map, classifier_);
    remark_on(picture, written);
    if (points_) points_->add(picture, map);
    const double size = picture.footprint.value_or(Footprint()).micrometres_per_pixel;
    ClassAreas own;
    own.add(map.pixels, size);
    all_.add(map.pixels, size);
    if (!group.empty()) groups_[group].add(map.pixels, size);
    run_.write_row(own.line({picture.name, group}));
    if (!arguments_.json) return;
    Json& row =
        images_.emplace_back(own.json({{"image", picture.name}, {"group", group}}, classes()));
    if (!written.labels.empty()) row["labels"] = written.labels.string();
    if (!written.outlines.empty()) row["geojson"] = written.outlines.string();
  }

  void remark_on(const Picture& picture, const PictureFiles::Written& written) {
    constexpr std::int64_t kEdgeForLevels = 256;
    const DecodedSource& pixels = *picture.pixels;
    InputShape shape = shape_of(classifier_.card);
    shape.edge = kEdgeForLevels;
    FragmentSet overview(shape);
    pixels.whole ? overview.add(*pixels.whole, 0, 0)
                 : overview.add(pixels.by_region->overview(kEdgeForLevels), 0, 0);
    LevelCounter levels;
    levels.add(overview);
    std::vector<PictureRemark> remarks;
    compare_pixels(classifier_.card, picture, levels, remarks);
    const Footprint place = picture.footprint.value_or(Footprint());
    if (picture.is_cropped)
      remarks.push_back({"its areas and labels are those of the cropped image"});
    if (!written.labels.empty() && place.pixel_width != 1)
      remarks.push_back({"its labels show the scaled image; --geojson is in pixels of the file"});
    if (!written.labels.empty() && !classifier_.writes_masks())
      remarks.push_back({"its labels count these classes from 0: " + join(classes(), ", ")});
    if (!written.outlines.empty() &&
        picture.tiling.width() * picture.tiling.height() > kMostOutlinedPixels)
      remarks.push_back(
          {"its outlines follow a map of 8 megapixels; the labels and areas are exact"});
    for (const PictureRemark& remark : remarks) run_.remarks().add(picture.name, remark);
  }

  void remark_on_verdict() {
    const Json& json = classifier_.card.verdict;
    if (json.is_null()) return;
    const PixelVerdict verdict = pixel_verdict_from_json(json, arguments_.weights);
    if (grade_of(verdict).name == std::string_view("chance"))
      run_.remarks().add({"in its test, this model was no better than a constant guess", true});
    if (points_) return;
    if (verdict.complete == 0) {
      run_.remarks().add(
          {"this model's shares are untested; test and correct them with --points", true});
    } else if (std::ranges::count(verdict.warnings, "shares", &VerdictWarning::kind) > 0) {
      run_.remarks().add(
          {"in its test, some shares were far off; correct them with --points", true});
    }
  }

  void write_points(PointDraw& points) {
    points.write();
    constexpr double kNoticeable = 0.001;
    if (!std::ranges::equal(all_.shares(), all_.shares_of_pixels(),
                            [](double a, double b) { return std::abs(a - b) < kNoticeable; })) {
      run_.remarks().add(
          {"the images differ in pixel size, and the count gives shares of their "
           "pixels; for shares of area, count each magnification by itself",
           true});
    }
    run_.remarks().add({"look at the points in " + page_of_table(arguments_.points).string() +
                        ", write their classes into " + arguments_.points +
                        ", and run: fragtrain count " + shell_word(arguments_.points)});
  }

  const PredictArguments& arguments_;
  PixelClassifier classifier_;
  PredictRun run_;
  const PictureGroups group_rule_;
  std::optional<PointDraw> points_;
  std::optional<AtomicFile> by_group_;
  ClassAreas all_;
  std::map<std::string, ClassAreas> groups_;
  Json images_ = Json::array();
};

}  // namespace

void predict_pixels(const PredictArguments& arguments) {
  PixelPrediction(arguments).run();
}

}  // namespace frag::trainer
