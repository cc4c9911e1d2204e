// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/objects/given_masks.h"

#include <algorithm>
#include <array>

#include "libfrag/labels/masks/mask_file.h"
#include "trainer/model/predict/region.h"

namespace frag::trainer {
namespace {

LabelRule rule_of_numbers() {
  LabelRule rule;
  rule.from = LabelsFrom::mask;
  rule.values["background"] = mask_value(0);
  rule.rest = "object";
  rule.objects = true;
  return rule;
}

}  // namespace

PixelClassifier classifier_of_masks() {
  PixelClassifier made{.card = ModelCard()};
  made.card.model = "masks";
  made.card.classes = named_classes(rule_of_numbers());
  made.card.target = Target::object;
  made.card.decoder = kNewestDecoder;
  made.card.labels = made.labels = rule_of_numbers();
  made.card.recipe.emplace().contrast = Contrast::stretch;  // only pictures show that
  forget_tiles(made.card);
  return made;
}

PixelMap map_of_mask(const std::string& pattern, const Picture& picture,
                     std::vector<PictureRemark>& remarks) {
  const std::filesystem::path file = sidecar_of(pattern, picture.name, picture.path);
  if (!exists(file)) {
    throw Error(Errc::bad_input,
                (file.empty() ? "the pattern of the masks does not fit its name"
                              : "its mask " + absolute(file).string() + " does not exist") +
                    (pattern.starts_with("{dir}")
                         ? ""
                         : "; for a mask next to its image, begin the pattern with {dir}/"));
  }
  if (std::ranges::count(std::array{".zip", ".roi", ".json", ".geojson", ".xml"},
                         file.extension()) > 0)
    throw Error(
        Errc::bad_input,
        file.string() +
            " has outlines, but only numbered masks are measured; export them as a label image");
  if (!picture.footprint)
    throw Error(Errc::bad_input,
                "a stripped dataset does not record where its pixels were; give the image files");
  const Placement placement = placement_on_page(picture, *picture.footprint);
  const LabelRule rule = rule_of_numbers();
  MaskFile mask(file, {picture.page, picture.all_pages, picture.pages == 1}, rule);
  const CellGrid grid = mask_grid(placement, mask.width(), mask.height(),
                                  std::max(placement.width, placement.height));
  PixelMap map{.labels = LabelImage(placement.width, placement.height), .pixels = {}};
  mask.read(grid, &map.labels);
  ObjectMap& objects = map.objects.emplace(mask.read_objects(grid));
  for (const std::string& note : mask.notes()) remarks.push_back({note, true});
  if (const auto columns = grid.raster_columns();
      std::ranges::adjacent_find(columns) != columns.end())
    remarks.push_back({"its mask is smaller, and is enlarged to the image", true});
  for (std::size_t tile = 0; picture.region && tile < map.labels.tiles(); ++tile) {
    const Box box = map.labels.box_of(tile);
    Image classes = map.labels.part(box);
    unlabel_outside(picture.region->part(box), classes);
    map.labels.set(tile, classes);
  }
  objects.classify(map.labels);
  objects.erase_if([](const MapObject& one) { return one.class_number == kUnlabelled; },
                   ObjectMap::Numbers::of_keys);
  const PerLabel<std::uint64_t> areas = map.labels.areas();
  map.pixels = {areas[0], areas[1]};
  for (const std::uint64_t area : map.pixels)
    map.mean_probabilities.push_back(static_cast<double>(area) /
                                     static_cast<double>(areas[0] + areas[1]));
  return map;
}

}  // namespace frag::trainer
