// SPDX-License-Identifier: Apache-2.0
//
// A prediction of maps: by a classifier of pixels, by a network of objects, or from given masks.
#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "libfrag/base/digest.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/report/table_output.h"
#include "trainer/api/maps_in_memory.h"
#include "trainer/api/object_output.h"
#include "trainer/api/predictions.h"
#include "trainer/evaluation/verdict/object_measures.h"
#include "trainer/evaluation/verdict/verdict.h"
#include "trainer/model/objects/given_masks.h"
#include "trainer/model/pixels/pixel_parcels.h"
#include "trainer/model/predict/picture_groups.h"
#include "trainer/model/predict/point_draw.h"

namespace frag::trainer {
namespace {

// A map reads each part once, so it gains nothing from holding a larger image.
constexpr std::int64_t kWholeBytesOfMaps = 16 << 20;

void check_shared_maps(const PredictOptions& options) {
  const auto refuse_if = [](bool is_wrong, const char* why) {
    if (is_wrong) throw Error(Errc::usage, why);
  };
  const bool has_grid = !options.invitation.empty();
  refuse_if(options.probability_map && !options.result_folder.empty(),
            "a result for a study has no probabilities; ask for them in a call of its own");
  refuse_if(has_grid && options.features,
            "a grid returns only classes; leave out the features or the invitation");
  refuse_if(
      (has_grid || !options.part.empty()) && options.probability_map,
      "the probabilities of all pixels are too large to share; leave them out, or compute here");
}

// Given masks leave nothing to compute.
class NoParts final : public ImageParts {
 public:
  std::size_t size() const override { return 0; }
  double seconds_of(std::size_t /*part*/) const override { return 0; }
  ComputedPart compute(std::size_t /*part*/, Parcel* /*parcel*/) const override { return {}; }
  void take(std::size_t /*part*/, const ComputedPart& /*result*/) override {}
  double passed_over() const override { return 0; }
};

// An empty field is as bright as the background in training. A frame far below that had no light.
void require_light(const std::optional<Levels>& given, const std::optional<Levels>& trained) {
  constexpr double kTimesDarker = 3, kLeastGap = 10;
  if (!given || !trained || kTimesDarker * given->high + kLeastGap > trained->low) return;
  throw Error(
      Errc::bad_input,
      Notice("black_frame", "it is far darker than any background in training",
             {"unless it is a blank frame, give the levels of its camera with {}", {{"range"}}}));
}

Separated separation_of(const ModelCard& card, const PredictInput& input,
                        const PredictOptions& options) {
  Separated made = separated_by(card, options.separate, options.least_area);
  if (!input.masks.pattern.empty()) made.by = Separated::By::masks;
  return made;
}

class PixelPrediction final : public PredictRun {
 public:
  PixelPrediction(const std::string& name, PixelClassifier& classifier, double seconds_of_pixel,
                  const PredictInput& input, const PredictOptions& options)
      : PredictRun(classifier.card, input, options,
                   {.unit = std::string(task_of(classifier.card.target).unit),
                    .side_by_side_up_to = kSmallPicture,
                    .whole_bytes = kWholeBytesOfMaps,
                    .can_resume = !options.probability_map,
                    .to_shorten = "train again with a larger <micrometres_per_pixel>"_spelled}),
        name_(name),
        classifier_(classifier),
        seconds_of_pixel_(seconds_of_pixel),
        group_rule_(input.places, options.group, !options.group.empty()),
        counted_(classifier.card.classes, options.leave_out),
        objects_(classifier.card, options, separation_of(classifier.card, input, options)) {
    check_shared_maps(options);
    require_views(classifier, options.views);
    if (options.fragments_table.empty() && options.angles == "0" && options.tile.value_or(0) == 0 &&
        options.outline_form != "tiles")
      return;
    std::vector<std::string> others;
    for (const char* option : {"fragments", "angles", "geojson_form"})
      others.push_back(spelled(option));
    throw Error(Errc::usage, name + " classifies pixels; leave out " + join(others, ", ") +
                                 " and <tile>"_spelled);
  }

 private:
  const std::vector<std::string>& classes() const { return classifier_.card.classes; }

  bool has_masks() const { return !input().masks.pattern.empty(); }

  // No key covers the content of masks, so such a run takes nothing from an earlier one.
  Computing computing() override {
    return {parcels_, classifier_.packed_in, has_masks() ? Json(random_hex(16)) : Json::object()};
  }

  Separated separated() const override { return objects_.separated(); }

  std::int64_t shrink() const override {
    return classifier_.patches ? classifier_.patches->factor
                               : std::max<std::int64_t>(1, card().shrink);
  }

  std::string begin() override {
    const PredictOptions& given = options();
    if (!given.points_table.empty())
      points_.emplace(given.points_table, classes(), shrink(), given.points, given.seed,
                      given.leave_out);
    if (!given.groups_table.empty()) by_group_.emplace(given.groups_table);
    return objects_.header_with_counts(
        with_cell(ClassAreas::header({"image", "group"}, classes()), "unfamiliar"));
  }

  Json finish() override {
    if (!has_masks()) remark_on_model();
    objects_.finish();
    Json groups = Json::array();
    if (by_group_)
      by_group_->write(
          objects_.header_with_counts(ClassAreas::header({"group", "images"}, classes())));
    for (const auto& [name, areas] : groups_) {
      const std::vector<std::uint64_t>& counts = counts_of_groups_[name];
      if (stacked_groups_.contains(name)) counts_of_groups_[name].clear();
      groups.push_back(objects_.json_with_counts(
          areas.json({{"group", name}, {"images", areas.images()}}, classes()), counts));
      if (by_group_)
        by_group_->write(
            objects_.line_with_counts(areas.line({name, std::to_string(areas.images())}), counts));
    }
    if (by_group_) by_group_->commit();
    if (!stacked_groups_.empty() && objects_.separated())
      tell_warning(
          {"stacks",
           "groups with stacks get no counts, because their slices may show the same objects",
           {"measure one page with {}, or let a study pool separate fields", {{"page"}}}});
    if (points_ && all_.images() > 0) write_points(*points_);
    std::vector<std::string> shares;
    for (const double share : all_.shares())
      shares.push_back(classes()[shares.size()] + " " + share_text(share));
    result().summary = count_of(all_.images(), "image") + (all_.images() > 1 ? " together" : "") +
                       ": " + join(shares, ", ") + objects_.summary();
    if (all_.images() == 0) result().summary = count_of(0, "image");
    warn_of_unfamiliar(objects_.separated() ? "counts" : "area fractions", "image");
    Json values = Json::array();
    for (const PaletteEntry& entry : classifier_.palette()) values.push_back(entry.number);
    return {{"groups", std::move(groups)},
            {"label_values", std::move(values)},
            {"unfamiliar_batch", result().unfamiliar_batch}};
  }

  // Empty if the image can have the maps that are wanted.
  std::string obstacle(const Picture& picture) const {
    return obstacle_to_maps(picture, options().probability_map ? classes().size() : 0);
  }

  ImageWork work_on(const Picture& picture) override {
    const std::string group = group_of(picture);
    if (has_masks()) {
      return {std::make_shared<NoParts>(), [this, &picture, group] {
                ImageOutcome made{.remarks = picture.remarks};
                PixelMap map = map_of_mask(input().masks, card(), picture, made.remarks);
                return conclude(picture, group, std::move(map), std::move(made));
              }};
    }
    const auto mapping = std::make_shared<PixelMapping>(
        classifier_, *picture.pixels,
        PixelsWanted{.probabilities = options().probability_map && obstacle(picture).empty(),
                     .features = options().features,
                     .views = options().views},
        MapScope{picture.region.get(), !options().compute_all, seconds_of_pixel_});
    return {mapping, [this, &picture, group, mapping] {
              return conclude(picture, group, std::move(*mapping).finish());
            }};
  }

  // Empty if it has none.
  std::string group_of(const Picture& picture) const {
    const bool is_in_memory = input().places.empty();
    if (is_in_memory ? by_group_.has_value() : picture.source || !options().group.empty())
      return group_rule_.group_of(picture);
    if (!by_group_) return picture.group;
    throw Error(Errc::usage,
                "<by_group> needs the groups; add an expression that finds them in the names, as "
                "in <group ([^/]+)/>"_spelled);
  }

  ImageOutcome conclude(const Picture& picture, const std::string& group, PixelMap map,
                        ImageOutcome made = {}) {
    if (!has_masks()) made.remarks = remarks_on_pixels(picture);
    made.more.set<int>("is_page", {picture.pages > 1 ? 1 : 0});
    const ObjectTable table = objects_.measure(picture, map, made);
    if (files() != nullptr) made.files = files()->write(picture, map, classifier_, counted_, table);
    if (!options().result_folder.empty())
      std::ranges::move(write_result_map(shown_in_result_, picture, map.labels, table, map.objects),
                        std::back_inserter(made.files.all));
    remark_on_scope(picture, made.files, made.remarks);
    if (points_) points_->add(picture, map);
    const double size = picture.footprint.value_or(Footprint()).micrometres_per_pixel;
    ClassAreas own(counted_);
    own.add(map.pixels, size);
    made.more.set("pixels", map.pixels);
    made.more.set<double>("size", {size});
    made.prediction = prediction_of(picture, map, made.remarks);
    made.prediction.group = group;
    made.prediction.shares = own.shares();
    made.line = with_cell(own.line({picture.name, group}),
                          map.unfamiliar ? format_fixed(*map.unfamiliar, 2) : "");
    made.row = own.json({{"image", picture.name}, {"group", group}}, classes());
    const auto counts = made.more.get<std::uint64_t>("counts");
    made.line = objects_.line_with_counts(std::move(made.line), counts);
    made.row = objects_.json_with_counts(std::move(made.row), counts);
    if (!made.files.objects.empty()) made.row["objects"] = made.files.objects.string();
    made.row["unfamiliar"] = map.unfamiliar ? Json(*map.unfamiliar) : Json();
    if (!made.files.labels.empty()) made.row["labels"] = made.files.labels.string();
    if (!made.files.outlines.empty()) made.row["geojson"] = made.files.outlines.string();
    return made;
  }

  void add(ImageOutcome outcome) override {
    const auto pixels = outcome.more.get<std::uint64_t>("pixels");
    const double size = outcome.more.get<double>("size").at(0);
    all_.add(pixels, size);
    objects_.add(outcome);
    if (const std::string& group = outcome.prediction.group; !group.empty()) {
      groups_.try_emplace(group, counted_).first->second.add(pixels, size);
      if (outcome.more.get<int>("is_page") == std::vector{1}) stacked_groups_.insert(group);
      std::vector<std::uint64_t>& sums = counts_of_groups_[group];
      sums.resize(outcome.prediction.counts.size());
      std::ranges::transform(sums, outcome.prediction.counts, sums.begin(), std::plus());
    }
    add_row(std::move(outcome));
  }

  Prediction prediction_of(const Picture& picture, const PixelMap& map,
                           std::vector<PictureRemark>& remarks) {
    const auto largest = std::ranges::max_element(map.pixels);
    Prediction made{.name = picture.name,
                    .label = static_cast<std::uint32_t>(largest - map.pixels.begin()),
                    .probabilities = map.mean_probabilities,
                    .unfamiliar = map.unfamiliar,
                    .features = map.mean_features};
    if (wants_thumbnail()) made.thumbnail = thumbnail_of(picture, map, card());
    if (!wants_map()) return made;
    const std::string why_not = obstacle(picture);
    why_not.empty() ? add_maps(made, picture, map, options().probability_map)
                    : remarks.push_back({why_not, true});
    return made;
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

  void remark_on_scope(const Picture& picture, const PictureFiles::Written& written,
                       std::vector<PictureRemark>& found) const {
    const Footprint place = picture.footprint.value_or(Footprint());
    constexpr std::int64_t kFewestScaledPixels = 32;
    if (place.pixel_width > 1 &&
        std::max(picture.tiling.width(), picture.tiling.height()) < kFewestScaledPixels) {
      found.push_back({{"other_scale",
                        "scaling leaves only a few of its pixels, so its areas mean nothing",
                        {"if the file's pixel size is wrong, give {}", {{"pixel-size"}}}},
                       true});
    }
    if (picture.is_cropped)
      found.push_back({"its areas and labels are those of the cropped image"});
    if (!written.labels.empty() && place.pixel_width != 1)
      found.push_back(
          {"its labels show the scaled image; <geojson> is in pixels of the file"_spelled});
    if (!written.labels.empty() && !classifier_.writes_masks() && !objects_.separated())
      found.push_back({{"label_values", "in its label image, the values from 0 stand for " +
                                            join(classes(), ", ")}});
    if (!written.outlines.empty() && !objects_.separated() &&
        picture.tiling.width() * picture.tiling.height() > kMostOutlinedPixels)
      found.push_back(
          {"its outlines follow a map of 8 megapixels; the labels and areas are exact"});
    if (picture.region && !has_masks()) {
      const std::string outside = "; outside the region, its labels are " +
                                  std::to_string(label_outside_region(classifier_));
      found.push_back(
          {"its areas are those of the region, but \"unfamiliar\" and any probabilities cover the "
           "squares of 512 px that touch it" +
           (written.labels.empty() ? "" : outside)});
    }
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

  void remark_on_model() {
    if (!classifier_.familiarity)
      tell_remark(
          {"this model has no record of what its training images looked like, so it cannot mark "
           "new ones as unfamiliar"});
    const Json& json = classifier_.card.verdict;
    if (objects_.separated().by == Separated::By::shape)
      tell_remark(
          {"objects are separated by their shape, which is untested, and fails for long or closely "
           "packed ones; look at the outlines of <map>"_spelled});
    if (json.is_null()) return;
    const Verdict verdict = verdict_of_figures(json, classes(), name_);
    if (objects_.separated().by == Separated::By::depth) return remark_on_objects(verdict);
    const bool tested_shares = verdict.maps && verdict.maps->complete > 0;
    const bool advises = !points_ && options().result_folder.empty();  // a study has its own count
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
    if (counted_.has_all() && verdict.warns_of("partial")) {
      tell_remark(
          {"its labels covered only a part of the images, but these area fractions are of "
           "the whole " +
               std::string(has_regions() ? "region" : "image") + ": every pixel counts as one of " +
               one_line(join(classifier_.card.classes, ", "), 200) +
               ", even if it shows something else",
           true});
    }
  }

  void write_points(PointDraw& points) {
    points.write();
    const std::string table = options().points_table.string();
    constexpr double kNoticeable = 0.001;
    if (!std::ranges::equal(all_.shares(), all_.shares_of_pixels(),
                            [](double a, double b) { return !(std::abs(a - b) >= kNoticeable); })) {
      tell_remark(
          {"the images differ in pixel size, and the count gives fractions of their "
           "pixels; for area fractions, count each magnification by itself",
           true});
    }
    tell_remark({{"drawn_points", "look at the points in " + page_of_table(table).string() +
                                      ", write their classes into " + table +
                                      ", and run: frag count " + shell_word(table)}});
  }

  const std::string& name_;
  PixelClassifier& classifier_;
  const double seconds_of_pixel_;
  PixelParcels parcels_{classifier_, options().views};
  const PictureGroups group_rule_;
  const CountedClasses counted_;
  ObjectOutput objects_;
  ShownImages shown_in_result_{PlaceKind::result, options().result_folder};
  std::optional<PointDraw> points_;
  std::optional<TableOutput> by_group_;
  ClassAreas all_{counted_};
  std::map<std::string, ClassAreas> groups_;
  std::map<std::string, std::vector<std::uint64_t>> counts_of_groups_;
  std::set<std::string> stacked_groups_;
};

}  // namespace

Predictions predict_pixels(const std::string& name, PixelClassifier& classifier,
                           double seconds_of_pixel, const PredictInput& input,
                           const PredictOptions& options) {
  return PixelPrediction(name, classifier, seconds_of_pixel, input, options).run();
}

}  // namespace frag::trainer
