// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/read/source_mask.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/dataset/recipe/cell_grid.h"
#include "libfrag/image/objects/object_depths.h"

namespace frag {
namespace {

// Numbers the classes that occur by their names, so that equal masks have equal files.
std::vector<MaskClass> number_by_name(LabelImage& mask, const std::vector<std::string>& names) {
  const PerLabel<std::uint64_t> areas = mask.areas();
  std::map<std::string, std::size_t> present;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (areas[i] > 0) present.emplace(names[i], i);
  }
  PerLabel<std::uint8_t> numbers;
  numbers.fill(kUnlabelled);
  std::vector<MaskClass> classes;
  for (const auto& [name, number] : present) {
    numbers[number] = static_cast<std::uint8_t>(classes.size());
    classes.push_back({.name = name, .pixels = areas[number]});
  }
  mask.renumber(numbers);
  return classes;
}

// A cell for each pixel, or for every n-th if there are too many.
CellGrid finest_grid(const LabelImage& mask) {
  const Placement whole = Placement::whole(mask.width(), mask.height());
  const CellGrid cells = CellGrid::for_tile(whole, mask.width(), mask.height(), kLattice);
  return {whole, cells.columns(), cells.rows(), 1};
}

// Deals each kept fragment to one of the classes under its lattice: to the one that has the fewest
// so far, and on a tie to the rarer. So a thin phase gets nearly all fragments that show it, and no
// fragment counts twice, as samples without repeats and their partitions require.
void deal_fragments(const LabelImage& mask, const std::vector<Angle>& angles, const Tiling& tiling,
                    ExaminedSource& source) {
  std::vector<MaskClass>& classes = source.row.mask->classes;
  source.contained.assign(classes.size(), std::vector<bool>(tiling.tiles()));
  const auto need = [&classes](std::uint8_t number) {
    return std::tuple(classes[number].fragments, classes[number].pixels, number);
  };
  const CellGrid grid = finest_grid(mask);
  const std::string numbers = mask.resized(grid.columns(), grid.rows()).packed();
  TileCells cells;
  for (std::uint64_t tile = 0; tile < tiling.tiles(); ++tile) {
    if (std::ranges::none_of(source.kept, [tile](const ClassBits& one) { return one.bits[tile]; }))
      continue;
    const TileAddress at = tiling.locate(tile);
    grid.cells_of_tile(angles[at.angle], tiling.frame(at), cells);
    std::uint8_t chosen = kUnlabelled, last = kUnlabelled;
    for (const std::uint32_t cell : cells) {
      const auto number = static_cast<std::uint8_t>(numbers[cell]);
      if (std::exchange(last, number) == number || number == kUnlabelled) continue;
      if (chosen == kUnlabelled || need(number) < need(chosen)) chosen = number;
    }
    if (chosen == kUnlabelled) continue;
    source.contained[chosen][tile] = true;
    ++classes[chosen].fragments;
  }
}

}  // namespace

void add_mask(LabelImage mask, const ObjectMap& objects, const std::vector<std::string>& classes,
              const std::vector<Angle>& angles, const Tiling& tiling, ExaminedSource& source) {
  for (const MapObject& one : objects.objects()) {
    if (std::max(one.box.width, one.box.height) <= kLongestLearnedObject) continue;
    throw Error(Errc::bad_input, "an object at " + std::to_string(one.box.x) + "," +
                                     std::to_string(one.box.y) + " extends over more than " +
                                     std::to_string(kLongestLearnedObject) +
                                     " pixels; scale the images down, or learn a class per pixel");
  }
  SourceMask& stored = source.row.mask.emplace();
  stored.classes = number_by_name(mask, classes);
  source.mask_file = mask.bytes() + objects.bytes();
  stored.file.bytes = source.mask_file.size();
  stored.file.sha256 = sha256_hex(source.mask_file);
  deal_fragments(mask, angles, tiling, source);
}

}  // namespace frag
