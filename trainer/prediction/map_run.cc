// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/map_run.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/option_names.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/base/text.h"
#include "trainer/prediction/output/maps_in_memory.h"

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

Separated separation_of(const ModelCard& card, const PredictInput& input,
                        const PredictOptions& options) {
  Separated made = separated_by(card, options.separate, options.least_area);
  if (!input.masks.pattern.empty()) made.by = Separated::By::masks;
  return made;
}

}  // namespace

struct MapRun::Analysed {
  std::optional<PixelMap> map;
  ObjectTable table;
  ResultFiles for_result;
  ImageOutcome outcome;
};

MapRun::MapRun(const std::string& name, const ModelCard& card, const LabelRule& labels,
               const PredictInput& input, const PredictOptions& options)
    : PredictRun(card, input, options,
                 {.unit = std::string(task_of(card.target).unit),
                  .side_by_side_up_to = kSmallPicture,
                  .whole_bytes = kWholeBytesOfMaps,
                  .can_resume = !options.probability_map,
                  .to_shorten = "train again with a larger <micrometres_per_pixel>"_spelled}),
      labels_(labels),
      palette_(palette_of(card, labels)),
      group_rule_(input.places, options.group, !options.group.empty()),
      counted_(card.classes, options.leave_out),
      objects_(card, options, separation_of(card, input, options)) {
  check_shared_maps(options);
  if (options.fragments_table.empty() && options.angles == "0" && options.tile.value_or(0) == 0 &&
      options.outline_form != "tiles")
    return;
  std::vector<std::string> others;
  for (const char* option : {"fragments", "angles", "geojson_form"})
    others.push_back(spelled(option));
  throw Error(Errc::usage,
              name + " classifies pixels; leave out " + join(others, ", ") + " and <tile>"_spelled);
}

std::string MapRun::begin() {
  const PredictOptions& given = options();
  if (!given.points_table.empty())
    points_.emplace(given.points_table, classes(), shrink(), given.points, given.seed,
                    given.leave_out);
  if (!given.groups_table.empty()) by_group_.emplace(given.groups_table);
  return objects_.header_with_counts(
      with_cell(ClassAreas::header({"image", "group"}, classes()), "unfamiliar"));
}

Json MapRun::finish() {
  remark_on_model();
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
  for (const PaletteEntry& entry : palette_) values.push_back(entry.number);
  return {{"groups", std::move(groups)},
          {"label_values", std::move(values)},
          {"unfamiliar_batch", result().unfamiliar_batch}};
}

// Empty if the image can have the maps that are wanted.
std::string MapRun::obstacle(const Picture& picture) const {
  return obstacle_to_maps(picture, options().probability_map ? classes().size() : 0);
}

// Empty if it has none.
std::string MapRun::group_of(const Picture& picture) const {
  const bool is_in_memory = input().places.empty();
  if (is_in_memory ? by_group_.has_value() : picture.source || !options().group.empty())
    return group_rule_.group_of(picture);
  if (!by_group_) return picture.group;
  throw Error(Errc::usage,
              "<by_group> needs the groups; add an expression that finds them in the names, as "
              "in <group ([^/]+)/>"_spelled);
}

ImageWork MapRun::work_on(const Picture& picture) {
  const std::string group = group_of(picture);
  Mapping mapping = map(picture, options().probability_map && obstacle(picture).empty());
  const auto found = std::make_shared<Analysed>();
  const auto analyse = [this, &picture, found, finish = std::move(mapping.finish)] {
    PixelMap& map = found->map.emplace(finish(found->outcome.remarks));
    found->table = objects_.measure(picture, map, found->outcome);
    if (!options().result_folder.empty())
      found->for_result = files_for_result(picture, map.labels, found->table, map.objects);
  };
  return {std::move(mapping.parts),
          [this, &picture, group, found] { return conclude(picture, group, std::move(*found)); },
          analyse};
}

ImageOutcome MapRun::conclude(const Picture& picture, const std::string& group, Analysed found) {
  ImageOutcome made = std::move(found.outcome);
  const PixelMap& map = found.map.value();
  made.more.set<int>("is_page", {picture.pages > 1 ? 1 : 0});
  if (files() != nullptr)
    made.files = files()->write(picture, map, card(), palette_, counted_, found.table);
  if (!found.for_result.empty())
    made.files.all.append_range(write_result_files(shown_in_result_, picture, found.for_result));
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

void MapRun::add(ImageOutcome outcome) {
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

Prediction MapRun::prediction_of(const Picture& picture, const PixelMap& map,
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

void MapRun::remark_on_scope(const Picture& picture, const PictureFiles::Written& written,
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
  if (picture.is_cropped) found.push_back({"its areas and labels are those of the cropped image"});
  if (!written.labels.empty() && place.pixel_width != 1)
    found.push_back(
        {"its labels show the scaled image; <geojson> is in pixels of the file"_spelled});
  if (!written.labels.empty() && !has_values_of_masks(card(), labels_) && !objects_.separated())
    found.push_back({{"label_values",
                      "in its label image, the values from 0 stand for " + join(classes(), ", ")}});
  if (!written.outlines.empty() && !objects_.separated() &&
      picture.tiling.width() * picture.tiling.height() > kMostOutlinedPixels)
    found.push_back({"its outlines follow a map of 8 megapixels; the labels and areas are exact"});
  if (picture.region && input().masks.pattern.empty()) {
    const std::string outside =
        "; outside the region, its labels are " + std::to_string(label_outside_region(palette_));
    found.push_back(
        {"its areas are those of the region, but \"unfamiliar\" and any probabilities cover the "
         "squares of 512 px that touch it" +
         (written.labels.empty() ? "" : outside)});
  }
}

void MapRun::write_points(PointDraw& points) {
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

}  // namespace frag::trainer
