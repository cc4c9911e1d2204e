// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/pixel_map.h"

#include <algorithm>
#include <functional>

#include "trainer/data/data_card.h"
#include "trainer/data/settings/class_colours.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {

void unlabel_outside(const Image& region, Image& classes) {
  for (std::int64_t y = 0; y < classes.height(); ++y)
    std::transform(region.row(y), region.row(y) + region.width(), classes.row(y), classes.row(y),
                   std::bit_or());
}

bool has_values_of_masks(const ModelCard& card, const LabelRule& labels) {
  return std::ranges::all_of(card.classes, [&](const std::string& name) {
    return labels.values.contains(name) &&
           labels.values.at(name).single().value_or(kLargeMaskValue) < kLargeMaskValue;
  });
}

std::vector<PaletteEntry> palette_of(const ModelCard& card, const LabelRule& labels) {
  const bool are_greys = std::ranges::none_of(
      labels.values, [](const auto& one) { return one.second.names_colours(); });
  const bool as_masks = has_values_of_masks(card, labels);
  const std::vector<Colour> colours = class_colours(card);
  std::vector<PaletteEntry> entries;
  for (const std::string& name : card.classes) {
    PaletteEntry entry{static_cast<std::uint8_t>(entries.size()), colours[entries.size()]};
    const auto byte = [&](int shift) {
      return static_cast<std::uint8_t>(labels.values.at(name).single().value_or(0) >> shift);
    };
    if (as_masks && are_greys) entry.number = byte(0);
    if (as_masks && !are_greys) entry.colour = {byte(16), byte(8), byte(0)};
    entries.push_back(entry);
  }
  return entries;
}

void reset_tiling(ModelCard& card) {
  card.recipe = with_tiles_for_pixels(card.recipe.value());
  card.fragment = card.recipe->tile = kPatchTile;
}

}  // namespace frag::trainer
