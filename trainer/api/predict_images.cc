// SPDX-License-Identifier: Apache-2.0
//
// A prediction by a classifier of fragments, of images or of groups.
#include <algorithm>
#include <cmath>
#include <filesystem>
#include <map>
#include <utility>

#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/image/render.h"
#include "libfrag/report/table_output.h"
#include "trainer/api/checked_call.h"
#include "trainer/api/predict_ahead.h"
#include "trainer/api/predictions.h"
#include "trainer/evaluation/verdict/verdict.h"
#include "trainer/model/predict/viewing.h"
#include "trainer/prediction/input/picture_groups.h"
#include "trainer/prediction/output/maps_in_memory.h"
#include "trainer/prediction/output/prediction_table.h"

namespace frag::trainer {
namespace {

// The score of the image is the median of its tiles, which glass may decide.
void remark_on_tiles(const PicturePrediction& tiles, const ModelCard& card,
                     std::vector<PictureRemark>& remarks) {
  std::vector<std::uint64_t> unfamiliar(card.classes.size());
  for (std::size_t i = 0; i < tiles.unfamiliar.size(); ++i)
    unfamiliar[tiles.called[i]] += tiles.unfamiliar[i] > 1 ? 1 : 0;
  for (std::size_t c = 0; c < unfamiliar.size(); ++c) {
    if (is_foreign_batch(unfamiliar[c], tiles.votes[c]))
      remarks.push_back(
          {"many of its tiles of the class " + in_quotes(card.classes[c]) +
               " are unlike the training images; <fragments> lists their scores"_spelled,
           true});
  }
}

// As area_shares() counts them, so a blank tile that is left out adds no weight to its image.
std::vector<std::uint64_t> pixels_by_class(const Picture& picture, const PicturePrediction& tiles) {
  std::vector<std::uint64_t> pixels(tiles.mean.size());
  for (std::size_t i = 0; i < picture.tiles.size(); ++i) {
    const TileAddress tile = picture.tiling.locate(picture.tiles[i]);
    if (tile.angle != picture.tiling.locate(picture.tiles.front()).angle) break;
    const TileFrame own = own_part(picture, tile);
    pixels[tiles.called[i]] += static_cast<std::uint64_t>(own.width * own.height);
  }
  return pixels;
}

// Each tile is resized like a training image. Only a card with views has the size of these.
void compare_magnification(const ModelCard& card, const Picture& picture, std::int64_t tile,
                           std::vector<PictureRemark>& remarks) {
  constexpr double kUsualFactor = 1.3;
  const double size = picture.footprint.value_or(Footprint()).micrometres_per_pixel;
  if (!card.pixel_sizes || size <= 0) return;
  const double trained = std::clamp(size, card.pixel_sizes->least, card.pixel_sizes->most);
  const ViewPlan& plan = card.views;
  const auto edge = static_cast<double>(plan.empty() ? tile : plan.most_edge),
             least = static_cast<double>(plan.empty() ? tile : plan.least_edge),
             shown = static_cast<double>(tile) * size / trained;
  if (shown * kUsualFactor >= least && shown <= edge * kUsualFactor) return;
  if (plan.empty()) {
    remarks.push_back({"its pixel size is " + pixel_size_text(size) + ", but " +
                           pixel_size_text(trained) +
                           " in training, and it is not scaled; <tile> must show as much as a "
                           "training image"_spelled,
                       true});
    return;
  }
  remarks.push_back({{"other_scale",
                      "its tiles have another magnification than the training images",
                      {"for the same one, give {}",
                       {{"tile", std::to_string(std::llround(edge * trained / size))}}}},
                     true});
}

// An image has few views, whatever its size. An ordinary network takes one image at a time.
WayOfPredicting way_for_images(const ModelCard& card) {
  return {.unit = card.views.per_group ? "group" : "image",
          .side_by_side_up_to = card.views.empty() ? 0 : kMaxEdge * kMaxEdge};
}

class ImagePrediction final : public PredictRun {
 public:
  ImagePrediction(const ReadyClassifier& model, const PredictInput& input,
                  const PredictOptions& options)
      : PredictRun(model.classifier.card(), input, options,
                   way_for_images(model.classifier.card())),
        model_(model),
        predictor_(model.predictor),
        called_(model.classifier.card().classes.size()) {
    check_options();

    const ViewPlan& plan = card().views;
    const bool is_stated = !options.group.empty();
    if (plan.per_group)
      group_rule_.emplace(input.places, is_stated ? options.group : plan.group, is_stated);
  }

 private:
  struct Group {
    Viewed viewed;
    std::string thumbnail;  // of its first image
  };

  void check_options() const;
  std::int64_t tile_for(const Picture& picture) const;
  // Pip workers give only features, and a run should resume with or without them.
  bool goes_by_features() const {
    constexpr std::int64_t kMostKeptFeatures = 2048;
    return options().views == 1 && model_.precision == Precision::full &&
           model_.classifier.network.feature_count() <= kMostKeptFeatures;
  }
  void compute_ahead(const PredictReader& reader) override {
    ComputingAhead(*this, reader).compute();
  }

  Computing computing() override {
    return {&rows_,
            model_.precision,
            {{"symmetries", wanted_.symmetries}, {"features", wanted_.features}}};
  }
  std::string begin() override;
  bool needs_tiles() const {
    const PredictOptions& given = options();
    return !given.fragments_table.empty() || !given.map_folder.empty() ||
           !given.outline_folder.empty() || wants_shares();
  }
  // Whether the model's test has shown that its fragments give wrong area fractions.
  bool fails_at_shares() const {
    const Json& verdict = card().verdict;
    return verdict.is_object() &&
           std::ranges::count(verdict.value("warnings", Json::array()), "shares") > 0;
  }
  bool wants_shares() const { return options().shares || wants_map(); }
  // The fragments of an image that take too little time to bother with a sample of them.
  std::size_t all_up_to() const {
    constexpr double kSecondsOfImage = 0.5;
    if (needs_tiles() || options().features || options().compute_all ||
        options().tile.value_or(0) > 0)
      return SIZE_MAX;
    return static_cast<std::size_t>(kSecondsOfImage / std::max(1e-9, model_.seconds.front()));
  }
  ImageWork work_on(const Picture& picture) override;
  ImageOutcome conclude(const Picture& picture, const std::string& group, const Viewing& viewing);
  void remark_on_scope(const Picture& picture, std::vector<PictureRemark>& remarks) const;
  void add_details(const Predictor::Map& map, ImageOutcome& to);
  void classify(const Viewed& viewed, ImageOutcome& to) const;
  void add(ImageOutcome outcome) override;
  void remark_on_model() const;
  void name_most_doubtful();
  Json finish() override;

  const ReadyClassifier& model_;
  Predictor& predictor_;
  const RowsWanted wanted_{options().views,
                           card().views.empty() && (options().features || goes_by_features())};
  ViewRows rows_{model_.classifier, wanted_, model_.precision};
  std::optional<PictureGroups> group_rule_;  // if it classifies groups
  std::map<std::string, Group> groups_;
  std::optional<TableOutput> fragments_;
  std::vector<std::uint64_t> called_;  // images per class
};

void ImagePrediction::check_options() const {
  const PredictOptions& given = options();
  const std::string& name = model_.name;
  const ViewPlan& plan = card().views;
  const auto refuse_if = [](bool is_wrong, const std::string& why) {
    if (is_wrong) throw Error(Errc::usage, why);
  };
  refuse_if(!given.leave_out.empty(), "<leave_out> is for classifiers of pixels; "_spelled + name +
                                          " is none, so limit it with <region>, or divide its "
                                          "shares by their sum without that class"_spelled);
  refuse_if(!given.groups_table.empty() || !given.points_table.empty(),
            "<by_group> and <points> are for classifiers of <auto.per pixel>; "_spelled + name +
                " is none");
  refuse_if(
      !plan.per_group && !given.group.empty(),
      "<group> is for classifiers of <auto.per group>; "_spelled + name + " classifies each image");
  refuse_if(plan.per_group && wants_shares(),
            name + " classifies groups, which have no area; leave out " +
                (given.shares ? spelled("shares") : "the maps"));
  refuse_if(!plan.empty() && (given.angles != "0" || given.views != 1),
            name + " chooses its own views; leave out <angles> and <views>"_spelled);
  refuse_if(
      card().pads && (plan.empty() || !plan.scales.back().shown) && !given.map_folder.empty(),
      name + " sees whole, padded images, of which there are no maps; leave out <map>"_spelled);
  refuse_if(given.features && model_.classifier.network.feature_count() == 0,
            name + " has no single last layer, so it has no features");
  if (given.tile.value_or(0) == 0) return;
  if (given.tile < 8 || given.tile > kMaxTile)
    throw Error(Errc::usage, "<tile> must be 0, or from 8 to "_spelled + std::to_string(kMaxTile));
  const std::string without = "; leave out <tile>"_spelled;
  refuse_if(plan.per_group, name + " classifies groups" + without);
  refuse_if(plan.empty() && card().fragment > 0, name + " always maps an image in tiles, of " +
                                                     std::to_string(card().fragment) + " px" +
                                                     without);
  refuse_if(card().recipe.value_or(Recipe()).resize.has_value(),
            name +
                " resizes every image as a whole first; train it without <resize>, or leave out "
                "<tile>"_spelled);
}

std::int64_t ImagePrediction::tile_for(const Picture& picture) const {
  return options().tile.value_or(default_tile(card(), picture));
}

std::string ImagePrediction::begin() {
  if (!options().fragments_table.empty())
    fragments_.emplace(options().fragments_table).write(fragment_header(card()));

  return picture_header(card(), wants_shares() && !fails_at_shares());
}

ImageWork ImagePrediction::work_on(const Picture& picture) {
  const std::string group = group_rule_ ? group_rule_->group_of(picture) : picture.group;
  const ViewPlan& plan = card().views;
  const std::int64_t tile = tile_for(picture);
  if (picture.region && tile == 0 &&
      (plan.empty() ? card().fragment : plan.scales[plan.shown()].tile) == 0) {
    throw Error(Errc::usage, model_.name +
                                 " sees each image as a whole; for a region, map it with <tile>, "
                                 "or cut the rest off with <crop>"_spelled);
  }
  const auto viewing = std::make_shared<Viewing>(
      predictor_, rows_, picture,
      ViewingWanted{needs_tiles(), options().features, !options().compute_all, tile, model_.seconds,
                    all_up_to()});
  return {viewing, [this, &picture, group, viewing] { return conclude(picture, group, *viewing); }};
}

void ImagePrediction::remark_on_scope(const Picture& picture,
                                      std::vector<PictureRemark>& remarks) const {
  const std::int64_t tile = tile_for(picture);
  if (tile > 0 && !options().tile) {
    remarks.push_back({{"in_tiles",
                        "it is mapped in tiles of " + std::to_string(tile) +
                            " px, which show as much as a training image",
                        {"to classify it as a whole, give {}", {{"tile", "0"}}}}});
  }
  if (tile > 0 && options().tile) compare_magnification(card(), picture, tile, remarks);
  if (tile > 0 && card().recipe.value_or(Recipe()).contrast != Contrast::none)
    remarks.push_back(
        {"its contrast is corrected as a whole, but in training each tile had its own", true});
  if (!picture.region) return;
  remarks.push_back({"only the tiles whose centre lies in the region count"});
  if (tile == 0 && std::ranges::count(card().views.scales, 0, &ViewScale::tile) > 0)
    remarks.push_back(
        {"its class also depends on a view of the whole image, beyond the region", true});
}

ImageOutcome ImagePrediction::conclude(const Picture& picture, const std::string& group,
                                       const Viewing& viewing) {
  const Viewed viewed = viewing.viewed();
  ImageOutcome made{.prediction = {.name = picture.name, .group = group},
                    .remarks = viewed.remarks};
  remark_on_scope(picture, made.remarks);
  if (tile_for(picture) > 0) remark_on_tiles(predictor_.predict("", viewed), card(), made.remarks);
  if (needs_tiles()) add_details(viewing.map(), made);
  const bool is_shown = group_rule_
                            ? !groups_.contains(group) && groups_.size() < options().thumbnails
                            : wants_thumbnail();
  if (is_shown && made.prediction.thumbnail.empty())
    made.prediction.thumbnail = thumbnail_of(picture);
  group_rule_ ? put_viewed(viewed, "viewed.", made.more) : classify(viewed, made);
  return made;
}

// What the fragments of an image give besides its class.
void ImagePrediction::add_details(const Predictor::Map& map, ImageOutcome& to) {
  const Picture& picture = map.picture;
  const PicturePrediction& tiles = map.prediction;
  if (fragments_) to.more.blobs["fragments"] = fragment_lines(picture, tiles, card());
  if (files() != nullptr)
    to.files = files()->write(picture, tiles, card(), [&] { return predictor_.evidence(map); });
  if (map.is_coarse && !options().map_folder.empty())
    to.remarks.push_back({"its heatmap shows only the probability of each tile"});
  if (!to.files.outlines.empty() && !picture.slice) {
    to.remarks.push_back(
        {"a dataset does not tell the slice of a page, so its outlines lie on the first one; for "
         "<geojson>, give the image files"_spelled,
         true});
  }
  if (!wants_shares()) return;
  if (!fails_at_shares()) {
    to.prediction.shares = area_shares(picture, tiles, called_.size());
    to.more.set("pixels", pixels_by_class(picture, tiles));
  }
  if (wants_thumbnail()) to.prediction.thumbnail = thumbnail_of(picture, tiles, card());
  if (!wants_map()) return;
  const bool with_probabilities = options().probability_map;
  const std::string obstacle = obstacle_to_maps(picture, with_probabilities ? called_.size() : 0);
  obstacle.empty() ? add_maps(to.prediction, picture, tiles, with_probabilities)
                   : to.remarks.push_back({obstacle, true});
}

void ImagePrediction::classify(const Viewed& viewed, ImageOutcome& to) const {
  Prediction& made = to.prediction;
  const PicturePrediction answer = predictor_.predict(made.name, viewed);
  made.label = answer.class_number;
  made.probabilities = answer.mean;
  made.unfamiliar = answer.unfamiliarity();
  made.check = answer.check;
  made.doubt = answer.doubt();
  if (options().features) made.features = predictor_.features(viewed);
  to.line = picture_line(answer, card(), made.shares);
  to.row = to_json(answer, card());
  for (std::size_t c = 0; c < made.shares.size(); ++c)
    to.row["shares"][card().classes[c]] = made.shares[c];
  if (!to.files.outlines.empty()) to.row["geojson"] = to.files.outlines.string();
}

void ImagePrediction::add(ImageOutcome outcome) {
  if (fragments_) fragments_->write(outcome.more.blobs["fragments"]);
  if (!group_rule_) return add_row(std::move(outcome));
  Group& all = groups_[outcome.prediction.group];
  all.viewed.append(viewed_in(outcome.more, "viewed.", card()));
  if (all.thumbnail.empty()) all.thumbnail = std::move(outcome.prediction.thumbnail);
}

void ImagePrediction::remark_on_model() const {
  if (!card().levels && card().decoder >= Decoder::v3)
    tell_note(
        "this model has no record of what its training images looked like, so it cannot mark new "
        "ones as unfamiliar");
  if (wants_shares() && fails_at_shares()) {
    tell_warning(
        "no area fractions are given, because in this model's test they did not agree with the "
        "masks; train with <auto.per pixel>"_spelled);
  }
}

// If the marks single out no answer, people still need to know where to begin.
void ImagePrediction::name_most_doubtful() {
  constexpr std::size_t kNamed = 3;
  if (card().verdict.is_null() || result().images.size() <= kNamed) return;
  const std::optional<double> least =
      probability_to_check(verdict_of_figures(card().verdict, card().classes, "the model card"));
  if (least && *least <= 1) return;
  std::vector<const Prediction*> all;
  for (const Prediction& one : result().images) all.push_back(&one);
  std::ranges::stable_sort(all, std::greater(), &Prediction::doubt);
  std::vector<std::string> names;
  for (const Prediction* one : std::span(all).first(kNamed)) names.push_back(one->name);
  tell_note({"all_doubtful",
             least ? "in its test, this model made mistakes even where it was sure, so every "
                     "answer is marked"
                   : "the model's test was too small to say which answers are safe",
             {"check the least certain ones first: " + join(names, ", ")}});
}

Json ImagePrediction::finish() {
  for (auto& [name, group] : groups_) {
    ImageOutcome made{{.name = name, .group = name, .thumbnail = std::move(group.thumbnail)}};
    classify(group.viewed, made);
    add_row(std::move(made));
  }
  for (const Prediction& one : result().images) ++called_[one.label];
  if (fragments_) fragments_->commit();
  remark_on_model();
  Predictions& all = result();
  const std::string done = count_of(all.images.size(), group_rule_ ? "group" : "image");
  warn_of_unfamiliar("classes", group_rule_ ? "group" : "image");
  name_most_doubtful();
  all.summary = done + ":";
  for (std::size_t c = 0; c < called_.size(); ++c)
    all.summary += (c > 0 ? ", " : " ") + card().classes[c] + " " + format_count(called_[c]);
  return {{"unfamiliar_batch", all.unfamiliar_batch}};
}

}  // namespace

Predictions predict_images(const ReadyClassifier& model, const PredictInput& input,
                           const PredictOptions& options) {
  return ImagePrediction(model, input, options).run();
}

}  // namespace frag::trainer
