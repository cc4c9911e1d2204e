// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/labelling/paint_blocks.h"

#include <algorithm>
#include <cmath>

namespace frag::trainer {
namespace {

constexpr std::int64_t kMostPixelsOfOneBlock = std::int64_t{1} << 24;
constexpr double kMostCellsOfOneBlock = 400'000;
constexpr std::int64_t kStepOnSlides = 2, kCellsPerEdgeOnSlides = 256;
constexpr std::int64_t kShownAcross = 3, kShownDown = 2;  // blocks
constexpr std::int64_t kFineEdge = kStepOnSlides * kCellsPerEdgeOnSlides;

// The first of `count` blocks whose middle is nearest to that place, which counts in blocks.
std::int64_t first_block_around(double place, std::int64_t count, std::int64_t all) {
  const double last = static_cast<double>(std::max<std::int64_t>(0, all - count));
  return std::llround(std::clamp(place - static_cast<double>(count) / 2, 0.0, last));
}

}  // namespace

PaintBlocks::PaintBlocks(const SourcePixels& source, const PageInfo& page, bool is_fine)
    : footprint_(source.footprint()), page_width_(page.width), page_height_(page.height) {
  const std::int64_t pixels = source.width() * source.height();
  const bool is_slide = std::max(pixels, page.width * page.height) > kMostPixelsOfOneBlock;
  step_ = static_cast<std::int64_t>(
      std::ceil(std::sqrt(static_cast<double>(pixels) / kMostCellsOfOneBlock)));
  if (is_slide) step_ = std::min(step_, kStepOnSlides);
  if (is_fine) step_ = 1;
  columns_ = std::max<std::int64_t>(1, source.width() / step_);
  rows_ = std::max<std::int64_t>(1, source.height() / step_);
  edge_ = is_slide && step_ == kStepOnSlides ? kCellsPerEdgeOnSlides : std::max(columns_, rows_);
  if (is_fine && pixels > kShownAcross * kShownDown * kFineEdge * kFineEdge) edge_ = kFineEdge;
}

std::size_t PaintBlocks::size() const {
  return static_cast<std::size_t>(per_row() * ((rows_ - 1) / edge_ + 1));
}

Box PaintBlocks::cells_of(std::size_t block) const {
  const auto number = static_cast<std::int64_t>(block);
  const std::int64_t x = number % per_row() * edge_, y = number / per_row() * edge_;
  return {x, y, std::min(edge_, columns_ - x), std::min(edge_, rows_ - y)};
}

PageBox PaintBlocks::on_page(const Box& cells) const {
  const auto pixels = [this](std::int64_t count) { return static_cast<double>(count * step_); };
  return {footprint_.x + pixels(cells.x) * footprint_.pixel_width,
          footprint_.y + pixels(cells.y) * footprint_.pixel_height,
          pixels(cells.width) * footprint_.pixel_width,
          pixels(cells.height) * footprint_.pixel_height};
}

std::vector<std::size_t> PaintBlocks::around(const std::optional<Point>& place) const {
  const PageBox all = on_page(all_cells()), one = on_page({0, 0, edge_, edge_});
  const Point middle = place.value_or(Point{all[0] + all[2] / 2, all[1] + all[3] / 2});
  const std::int64_t across = per_row(), down = static_cast<std::int64_t>(size()) / across;
  const std::int64_t left = first_block_around((middle.x - all[0]) / one[2], kShownAcross, across);
  const std::int64_t top = first_block_around((middle.y - all[1]) / one[3], kShownDown, down);
  std::vector<std::size_t> blocks;
  for (std::int64_t y = top; y < std::min(down, top + kShownDown); ++y) {
    for (std::int64_t x = left; x < std::min(across, left + kShownAcross); ++x)
      blocks.push_back(static_cast<std::size_t>(y * across + x));
  }
  return blocks;
}

bool PaintBlocks::fits(std::int64_t width, std::int64_t height) const {
  const std::int64_t skew = std::abs(width * page_height_ - height * page_width_);
  return width <= page_width_ && height <= page_height_ &&
         skew < std::max(page_width_, page_height_);
}

std::string PaintBlocks::values_in(const Image& mask, const Box& cells) const {
  const PageBox box = on_page(cells);
  const auto places = [&](std::int64_t count, std::size_t axis, std::int64_t of_mask,
                          std::int64_t of_page) {
    std::vector<std::int64_t> all;
    for (std::int64_t cell = 0; cell < count; ++cell) {
      const double share = (static_cast<double>(cell) + 0.5) / static_cast<double>(count);
      const auto pixel = static_cast<std::int64_t>(box[axis] + share * box[axis + 2]);
      all.push_back(std::min(of_page - 1, pixel) * of_mask / of_page);
    }
    return all;
  };
  const std::vector<std::int64_t> columns = places(cells.width, 0, mask.width(), page_width_);
  std::string values;
  for (const std::int64_t y : places(cells.height, 1, mask.height(), page_height_)) {
    const std::uint8_t* line = mask.row(y);
    for (const std::int64_t x : columns) values += static_cast<char>(line[x]);
  }
  return values;
}

}  // namespace frag::trainer
