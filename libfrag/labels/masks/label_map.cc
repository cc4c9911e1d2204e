// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/masks/label_map.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/option_names.h"
#include "libfrag/image/equal_runs.h"

namespace frag {

LabelMap::LabelMap(CellGrid grid, std::vector<std::uint8_t> cells)
    : grid_(std::move(grid)), cells_(std::move(cells)) {
  if (static_cast<std::int64_t>(cells_.size()) != grid_.cells()) {
    throw Error(Errc::internal, "a label map of " + std::to_string(cells_.size()) +
                                    " cells for a grid of " + std::to_string(grid_.cells()));
  }
  for (const std::uint8_t cell : cells_) {
    if (cell != kNone) classes_ = std::max<std::size_t>(classes_, cell + std::size_t{1});
  }
}

std::optional<std::uint32_t> class_of_tile(const LabelMap& map, const Angle& angle,
                                           const TileFrame& frame, std::int64_t min_share) {
  TileCells cells;
  map.grid().cells_of_tile(angle, frame, cells);
  // Neighbouring points mostly have the same class; four counters used in turn avoid waiting for
  // one another.
  constexpr std::size_t kTurns = 4;
  std::uint16_t counts[kTurns][LabelMap::kNone + 1];
  for (auto& turn : counts) {
    std::fill_n(turn, map.classes(), std::uint16_t{0});
    turn[LabelMap::kNone] = 0;
  }
  const std::uint8_t* classes = map.cells().data();
  for (std::size_t i = 0; i < cells.size(); i += kTurns) {
    for (std::size_t turn = 0; turn < kTurns; ++turn) ++counts[turn][classes[cells[i + turn]]];
  }
  std::int64_t most = 0;
  std::uint32_t best = 0;
  for (std::uint32_t number = 0; number < map.classes(); ++number) {
    std::int64_t count = 0;
    for (const auto& turn : counts) count += turn[number];
    if (count <= most) continue;
    most = count;
    best = number;
  }
  if (most * kMillion < std::max<std::int64_t>(1, min_share) * kLatticePoints) return std::nullopt;
  return best;
}

CellGrid mask_grid(const Placement& placement, std::int64_t mask_width, std::int64_t mask_height,
                   std::int64_t tile) {
  const std::int64_t width = placement.original_width, height = placement.original_height;
  const Box& region = placement.region;
  if (mask_width == region.width && mask_height == region.height) {
    const Placement shown{placement.width,
                          placement.height,
                          {0, 0, mask_width, mask_height},
                          mask_width,
                          mask_height};
    return CellGrid::for_tile(shown, mask_width, mask_height, tile);
  }
  // At 1/k of the size, each edge differs from width / k and height / k by less than one of its own
  // pixels.
  const std::int64_t skew = std::abs(mask_width * height - mask_height * width);
  if (mask_width > width || mask_height > height || skew >= std::max(width, height)) {
    const auto size = [](std::int64_t w, std::int64_t h) {
      return std::to_string(w) + "x" + std::to_string(h);
    };
    const bool is_cropped = region.width != width || region.height != height;
    throw Error(Errc::bad_input,
                "the mask has " + size(mask_width, mask_height) + " pixels and its source " +
                    size(width, height) +
                    (is_cropped ? " (" + size(region.width, region.height) + " after the crop)"
                                : std::string()) +
                    "; it must show the whole source, at the same or a smaller scale" +
                    (is_cropped ? ", or the cropped source at the same scale" : "") +
                    (!is_cropped && mask_width == width && mask_height < height
                         ? "; if it ends above a data bar, give " +
                               spelled("crop", "bottom=" + std::to_string(height - mask_height))
                         : ""));
  }
  return CellGrid::for_tile(placement, mask_width, mask_height, tile);
}

LabelMapBuilder::LabelMapBuilder(CellGrid grid, std::size_t classes, LabelImage* pixels)
    : grid_(std::move(grid)),
      classes_(classes),
      counts_(static_cast<std::size_t>(grid_.columns()) * (classes + 1)),
      pixels_(pixels) {
  if (classes > kMaxMapClasses) {
    throw Error(Errc::usage, "the mask has " + std::to_string(classes) + " classes; the limit is " +
                                 std::to_string(kMaxMapClasses));
  }
  cells_.reserve(static_cast<std::size_t>(grid_.cells()));
  if (pixels != nullptr) columns_ = grid_.raster_columns();
}

// A row of the mask serves several rows of a larger source, and perhaps none of a smaller one.
void LabelMapBuilder::add_to_pixels(std::span<const std::uint8_t> numbers) {
  std::vector<std::uint8_t> row;
  while (next_pixel_row_ < pixels_->height() && grid_.raster_row(next_pixel_row_) == next_row_) {
    if (row.empty()) {
      row.resize(columns_.size());
      std::ranges::transform(columns_, row.begin(), [&](std::int64_t x) { return numbers[x]; });
    }
    pixels_->add_row(next_pixel_row_++, row.data());
  }
}

// Counts by runs, because most pixels of a mask's cell have the same class.
void LabelMapBuilder::add_row(std::span<const std::uint8_t> numbers) {
  if (std::ssize(numbers) != grid_.raster_width() || next_row_ == grid_.raster_height()) {
    throw Error(Errc::internal, "a mask has no row " + std::to_string(next_row_) + " of " +
                                    std::to_string(numbers.size()) + " pixels");
  }
  const auto cell = static_cast<std::size_t>(grid_.cell());
  std::uint32_t* counts = counts_.data();
  for (std::size_t x = 0; x < numbers.size(); counts += classes_ + 1) {
    const std::size_t right = std::min(x + cell, numbers.size());
    while (x < right) {
      const std::size_t first = x;
      x = end_of_equals(numbers.data(), x, right);
      counts[std::min<std::size_t>(numbers[first], classes_)] +=
          static_cast<std::uint32_t>(x - first);
    }
  }
  if (pixels_ != nullptr) add_to_pixels(numbers);
  ++next_row_;
  if (next_row_ % grid_.cell() == 0 || next_row_ == grid_.raster_height()) close_cells();
}

void LabelMapBuilder::close_cells() {
  const std::size_t kinds = classes_ + 1;
  for (std::size_t at = 0; at < counts_.size(); at += kinds) {
    std::uint8_t best = LabelMap::kNone;
    std::uint32_t most = counts_[at + kinds - 1];
    for (std::size_t i = 0; i + 1 < kinds; ++i) {
      if (counts_[at + i] <= most) continue;
      most = counts_[at + i];
      best = static_cast<std::uint8_t>(i);
    }
    cells_.push_back(best);
  }
  std::fill(counts_.begin(), counts_.end(), 0);
}

LabelMap LabelMapBuilder::finish() {
  return LabelMap(std::move(grid_), std::move(cells_));
}

}  // namespace frag
