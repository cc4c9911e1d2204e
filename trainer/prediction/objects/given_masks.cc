// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/objects/given_masks.h"

#include <algorithm>
#include <numeric>
#include <set>
#include <utility>

#include "libfrag/base/events.h"
#include "libfrag/base/text.h"
#include "libfrag/labels/masks/mask_file.h"
#include "libfrag/labels/outlines/outlined_objects.h"
#include "libfrag/labels/scan_notes.h"
#include "trainer/prediction/input/open_pictures.h"
#include "trainer/prediction/input/region.h"

namespace frag::trainer {
namespace {

constexpr const char* kGround = "background";

LabelRule rule_of_numbers() {
  LabelRule rule;
  rule.from = LabelsFrom::mask;
  rule.values[kGround] = mask_value(0);
  rule.rest = "object";
  rule.objects = true;
  return rule;
}

Annotations outlines_for(const GivenMasks& masks, const std::string& name,
                         const std::filesystem::path& image) {
  LabelledFile entry;
  entry.name = name;
  entry.labels = sidecar_of(masks.pattern, name, image);
  entry.shares_labels = masks.is_shared;
  Annotations found = objects_of_image(
      entry, masks.are_detections ? OutlinesFor::detections : OutlinesFor::measuring);
  if (found.odd > 0)
    throw Error(Errc::bad_input, "one of its outlines cannot be read, so its count is unknown (" +
                                     found.first_odd + ")");
  for (Region& one : found.regions) {
    if (is_ground({}, one.class_name)) one.class_name = kGround;
  }
  return found;
}

using ImageFiles = std::vector<std::pair<std::string, std::filesystem::path>>;  // with their names

ImageFiles images_in(const std::vector<std::string>& places, const std::string& pattern) {
  const Transcript told_when_measuring(Transcript::Mode::holds_back);
  ImageFiles all;
  for (const std::string& place : places) {
    const auto source = open_pictures(place, {.recipe = {},
                                              .whole_paths = places.size() > 1,
                                              .masks = pattern,
                                              .files_are_fields = true});
    for (std::size_t i = 0; i < source->size(); ++i) {
      const PictureOrigin own = source->origin(i);
      all.emplace_back(own.name, own.files.empty() ? "" : own.files.front());
    }
  }
  return all;
}

struct OutlinedClasses {
  std::set<std::string> names;
  bool has_detections = false;  // of QuPath, in any image
};

// QuPath ignores the classes that end in a star.
OutlinedClasses classes_in(const ImageFiles& images, const GivenMasks& masks) {
  OutlinedClasses all;
  for (const auto& [name, file] : images) try {
      const Annotations found = outlines_for(masks, name, file);
      all.has_detections = all.has_detections || found.are_detections;
      for (const Region& one : found.regions) {
        if (one.class_name != kGround && !one.class_name.contains('*'))
          all.names.insert(one.class_name);
      }
    } catch (const Error& error) {  // measuring reports it
      if (error.code() == Errc::interrupted) throw;
    }
  return all;
}

void require_clear_classes(const std::set<std::string>& classes) {
  constexpr std::size_t kMostClasses = 32;
  if (classes.size() > kMostClasses)
    throw Error(Errc::bad_input, "these outlines have " + std::to_string(classes.size()) +
                                     " classes, such as " + some_of(classes) +
                                     "; give them at most 32, or no names");
  for (const std::string& name : classes) {
    const std::string word = name.substr(0, name.find_last_not_of("-_. 0123456789") + 1);
    if (word != name && classes.contains(word))
      throw Error(Errc::bad_input,
                  "it is unclear whether " + in_quotes(name) +
                      " is a class, or numbers an object of the class " + in_quotes(word) +
                      "; give all outlines of a class one name, which ends in a letter");
  }
}

PixelMap map_of_numbers(const std::filesystem::path& file, const Picture& picture,
                        std::vector<PictureRemark>& remarks) {
  const Placement placement = placement_on_page(picture, picture.footprint.value());
  const LabelRule rule = rule_of_numbers();
  MaskFile mask(file, {picture.page, picture.all_pages, picture.pages == 1}, rule);
  const CellGrid grid = mask_grid(placement, mask.width(), mask.height(),
                                  std::max(placement.width, placement.height));
  PixelMap map{.labels = LabelImage(placement.width, placement.height), .pixels = {}};
  mask.read(grid, &map.labels);
  map.objects = mask.read_objects(grid);
  for (const std::string& note : mask.notes()) remarks.push_back({note, true});
  if (const auto columns = grid.raster_columns();
      std::ranges::adjacent_find(columns) != columns.end())
    remarks.push_back({"its mask is smaller, and is enlarged to the image", true});
  return map;
}

// If the outlines say where the background is, nothing else was searched for objects.
PixelMap map_of_outlines(Annotations outlines, const ModelCard& card, const Picture& picture,
                         std::vector<PictureRemark>& remarks) {
  if (!picture.draw) throw Error(Errc::bad_input, "give the image files instead of their dataset");
  const bool is_empty = outlines.regions.empty() && outlines.shapes == 0;
  LabelRule rule;
  rule.from = LabelsFrom::geojson;
  rule.classes = card.classes;
  rule.objects = true;
  if (!std::ranges::contains(outlines.regions, kGround, &Region::class_name)) rule.rest = kGround;
  std::vector<ObjectMap> covered;
  SourceLabels drawn = picture.draw(std::move(outlines), rule, &covered);
  for (const std::string& note : drawn.notes) remarks.push_back({note, !is_empty});
  PixelMap map{.labels = std::move(drawn.mask).value(), .pixels = {}};
  map.objects = std::move(drawn.objects);
  map.covered = std::move(covered);
  return map;
}

PixelMap whole_map(const GivenMasks& masks, const ModelCard& card, const Picture& picture,
                   std::vector<PictureRemark>& remarks) {
  const std::filesystem::path file = sidecar_of(masks.pattern, picture.name, picture.path);
  if (!picture.footprint)
    throw Error(Errc::bad_input,
                "a stripped dataset does not record where its pixels were; give the image files");
  if (exists(file) && names_outlines(masks.pattern))
    return map_of_outlines(outlines_for(masks, picture.name, picture.path), card, picture, remarks);
  if (exists(file)) return map_of_numbers(file, picture, remarks);
  if (masks.missing_are_empty) return map_of_outlines({}, card, picture, remarks);
  throw Error(Errc::bad_input,
              Notice("no_mask",
                     (file.empty() ? "the pattern of the masks does not fit its name"
                                   : "its mask " + absolute(file).string() + " does not exist") +
                         (masks.pattern.starts_with("{dir}")
                              ? ""
                              : "; for a mask next to its image, begin the pattern with {dir}/"),
                     {"if such fields are empty, as with Cellpose, give {}",
                      {{"missing-masks", "empty"}}}));
}

}  // namespace

ModelCard card_of_masks(const std::vector<std::string>& places, GivenMasks& masks) {
  LabelRule rule = rule_of_numbers();
  std::set<std::string> classes;
  if (names_outlines(masks.pattern)) {
    const ImageFiles images = images_in(places, masks.pattern);
    masks.is_shared =
        images.size() > 1 && !is_per_source(masks.pattern) && masks.pattern.ends_with(".json");
    const OutlinedClasses found = classes_in(images, masks);
    masks.are_detections = found.has_detections;
    // Then the annotations of an image without detections are no objects, and name no classes.
    classes = masks.are_detections ? classes_in(images, masks).names : found.names;
  }
  require_clear_classes(classes);
  for (std::uint32_t number = 0; const std::string& name : classes) {
    rule.values[name] = mask_value(++number);
    rule.rest.clear();
  }
  ModelCard made;
  made.model = "masks";
  made.classes = named_classes(rule);
  made.target = Target::object;
  made.decoder = kNewestDecoder;
  made.labels = rule;
  made.recipe.emplace().contrast = Contrast::stretch;  // only pictures show that
  reset_tiling(made);
  return made;
}

PixelMap map_of_mask(const GivenMasks& masks, const ModelCard& card, const Picture& picture,
                     std::vector<PictureRemark>& remarks) {
  PixelMap map = whole_map(masks, card, picture, remarks);
  for (std::size_t tile = 0; picture.region && tile < map.labels.tiles(); ++tile) {
    const Box box = map.labels.box_of(tile);
    Image classes = map.labels.part(box);
    unlabel_outside(picture.region->part(box), classes);
    map.labels.set(tile, classes);
  }
  ObjectMap& objects = map.objects.value();
  objects.classify(map.labels);
  objects.erase_if([](const MapObject& one) { return one.class_number == kUnlabelled; },
                   ObjectMap::Numbers::of_keys);
  const PerLabel<std::uint64_t> areas = map.labels.areas();
  map.pixels.assign(areas.begin(), areas.begin() + std::ssize(card.classes));
  const auto all = static_cast<double>(std::reduce(map.pixels.begin(), map.pixels.end()));
  if (all == 0) throw Error(Errc::bad_input, "its mask says nothing about any of its pixels");
  for (const std::uint64_t area : map.pixels)
    map.mean_probabilities.push_back(static_cast<double>(area) / all);
  return map;
}

}  // namespace frag::trainer
