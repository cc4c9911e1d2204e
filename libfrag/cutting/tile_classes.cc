// SPDX-License-Identifier: Apache-2.0
#include "libfrag/cutting/tile_classes.h"

#include <algorithm>
#include <bit>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/labels/mask_file.h"
#include "libfrag/labels/shown_outlines.h"

namespace frag {
namespace {

// Position of the pixels of `scaled` in the recipe's level of its page, to which masks refer even
// if the pixels come from a coarser one.
Placement placement_of(const LabelledFile& entry, const ImageFile& file, Recipe recipe,
                       const Source& scaled) {
  Source row = scaled;
  if (row.level != recipe.level) {
    recipe.micrometres_per_pixel = 0;
    row.level = static_cast<std::uint32_t>(recipe.level);
    row.box = entry.box;
    lay_out_source(file, recipe, row);
  }
  const PageInfo page = file.info(row.page, row.picked);
  const PageLevel& level = page.levels[row.level];
  Placement placement;
  placement.width = scaled.width;
  placement.height = scaled.height;
  placement.region = row.box.value_or(Box{0, 0, level.width, level.height});
  placement.original_width = level.width;
  placement.original_height = level.height;
  return placement;
}

bool is_page_chosen(const LabelledFile& entry, const Recipe& recipe) {
  return entry.page || recipe.page;
}

MaskFile open_mask(const LabelledFile& entry, const ImageFile& file, const Recipe& recipe,
                   const Source& row) {
  std::vector<MaskColour> values;
  for (const auto& [name, value] : recipe.labels.values) values.push_back(value);
  return MaskFile(entry.labels,
                  {row.page, file.pages(), is_page_chosen(entry, recipe), file.decoder()},
                  std::move(values));
}

// A smaller mask may be meant for the scanned area, if that has the slide's proportions.
bool is_off_scanned_area(const MaskFile& mask, const Placement& placement, const PageInfo& page) {
  return (page.origin_x > 0 || page.origin_y > 0) && mask.width() != placement.region.width &&
         mask.width() != placement.original_width;
}

// Annotations are in level 0 pixels: cells of another level are converted by its scale.
Placement at_full_resolution(Placement placement, const PageInfo& page) {
  const auto scale = [](std::int64_t at, std::int64_t from, std::int64_t to) {
    return (2 * at * to + from) / (2 * from);
  };
  const std::int64_t w = placement.original_width, h = placement.original_height;
  Box& region = placement.region;
  const std::int64_t right = scale(region.x + region.width, w, page.width);
  const std::int64_t bottom = scale(region.y + region.height, h, page.height);
  region.x = scale(region.x, w, page.width);
  region.y = scale(region.y, h, page.height);
  region.width = std::max<std::int64_t>(1, right - region.x);
  region.height = std::max<std::int64_t>(1, bottom - region.y);
  placement.original_width = page.width;
  placement.original_height = page.height;
  return placement;
}

ShownOutlines open_outlines(const LabelledFile& entry, const ImageFile& file, const Recipe& recipe,
                            const Source& row) {
  OutlinedPage page{.info = file.info(row.page, row.picked),
                    .page = row.page,
                    .is_chosen = is_page_chosen(entry, recipe),
                    .decoder = file.decoder()};
  if (file.pages() > 1) page.slices = slices_of_stack(entry.path, file.pages());
  return show_outlines(read_annotations(entry.labels, file.decoder()), page, recipe.labels.classes);
}

}  // namespace

std::string too_small_text(std::int64_t width, std::int64_t height, std::span<const Angle> angles,
                           TilingSpec spec) {
  const std::string text = std::to_string(width) + "x" + std::to_string(height) +
                           " pixels are too small for a fragment of " + std::to_string(spec.tile) +
                           " pixels";
  std::int64_t fits = 0;
  for (std::int64_t step = std::bit_floor(static_cast<std::uint64_t>(spec.tile)); step > 0;
       step /= 2) {
    spec.tile = fits + step;
    if (Tiling(width, height, angles, spec).tiles() > 0) fits += step;
  }
  return fits == 0 ? text : text + "; a tile of " + std::to_string(fits) + " would fit";
}

void require_labels(const LabelledFile& entry, const ImageFile& file, const Recipe& recipe,
                    const Source& row) {
  if (recipe.labels.from == LabelsFrom::geojson) open_outlines(entry, file, recipe, row);
  if (recipe.labels.from != LabelsFrom::mask) return;
  const MaskFile mask = open_mask(entry, file, recipe, row);
  mask_grid(placement_of(entry, file, recipe, row), mask.width(), mask.height(), recipe.tile);
}

TileClasses::TileClasses(const LabelledFile& entry, const ImageFile& file, const Recipe& recipe,
                         const std::vector<Angle>& angles, const Tiling& tiling, const Source& row)
    : recipe_(recipe), angles_(angles), tiling_(tiling) {
  const std::int64_t tile =
      recipe.fit == Fit::whole ? std::min(row.width, row.height) : recipe.tile;
  if (recipe.leaves_out())
    detail_.emplace(
        CellGrid::for_tile(Placement::whole(row.width, row.height), row.width, row.height, tile),
        file.decoder() >= Decoder::v3 && recipe.detail_rule().seeks_dark_foreground());
  if (!recipe.labels.within_sources()) return;
  const Placement placement = placement_of(entry, file, recipe, row);
  const PageInfo page = file.info(row.page, row.picked);
  if (recipe.labels.from == LabelsFrom::mask) {
    for (const auto& [name, colour] : recipe.labels.values) classes_.push_back(name);
    MaskFile mask = open_mask(entry, file, recipe, row);
    labels_.emplace(mask.read(mask_grid(placement, mask.width(), mask.height(), recipe.tile)));
    notes_ = mask.notes();
    if (is_off_scanned_area(mask, placement, page)) {
      notes_.emplace_back(
          "its mask is laid on the whole slide; one from QuPath shows only the scanned area, so "
          "export outlines there instead");
    }
    return;
  }
  const ShownOutlines shown = open_outlines(entry, file, recipe, row);
  classes_ = shown.classes;
  notes_ = shown.notes;
  const CellGrid grid =
      CellGrid::for_tile(at_full_resolution(placement, page), page.width, page.height, tile);
  labels_.emplace(draw_annotations(grid, shown.annotations, classes_));
}

void TileClasses::add_rows(std::int64_t top, const Image& band) {
  if (detail_) detail_->add_rows(top, band);
}

std::map<std::string, bool> TileClasses::marked() const {
  std::map<std::string, bool> found;
  if (!labels_) return found;
  const std::span<const std::uint8_t> cells = labels_->cells();
  for (std::size_t i = 0; i < classes_.size(); ++i)
    found[classes_[i]] = std::ranges::find(cells, i) != cells.end();
  return found;
}

void TileClasses::decide(ExaminedSource& source) {
  if (!detail_ && !labels_) return;
  std::optional<DetailMap> detail;
  if (detail_) detail.emplace(detail_->finish());
  const DetailRule rule = recipe_.detail_rule();
  std::vector<std::string> names = classes_;
  if (!labels_) names = {source.class_name};
  std::vector<ClassBits> kept;
  for (const std::string& name : names)
    kept.push_back({name, std::vector<bool>(static_cast<std::size_t>(tiling_.tiles()), false)});
  std::uint64_t left = 0;
  for (std::uint64_t number = 0; number < tiling_.tiles(); ++number) {
    const TileAddress at = tiling_.locate(number);
    const TileFrame frame = tiling_.frame(at);
    const Angle& angle = angles_[at.angle];
    std::optional<std::uint32_t> chosen = 0;
    if (labels_) chosen = class_of_tile(*labels_, angle, frame, recipe_.labels.min_share);
    if (chosen && detail && !is_kept(detail_of_tile(*detail, angle, frame), rule)) chosen.reset();
    if (!chosen) continue;
    kept[*chosen].bits[number] = true;
    ++left;
  }
  if (left == 0) {
    throw Error(Errc::bad_input,
                std::string("none of its ") + std::to_string(tiling_.tiles()) + " fragments " +
                    (labels_ ? "has a class"
                             : "has enough structure to be kept (min_detail, min_foreground)") +
                    (notes_.empty() ? "" : "; ") + join(notes_, "; "));
  }
  if (!labels_ && left == tiling_.tiles()) return;
  for (ClassBits& entry : kept) {
    if (std::find(entry.bits.begin(), entry.bits.end(), true) != entry.bits.end())
      source.kept.push_back(std::move(entry));
  }
  if (labels_) source.class_name.clear();
  source.notes = notes_;
}

}  // namespace frag
