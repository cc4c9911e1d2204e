// SPDX-License-Identifier: Apache-2.0
//
// Divides an image into cells, which have features for a preview, and into blocks of cells. An
// ordinary image is one block; of a slide, only the painted or viewed blocks are computed.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/dataset/source_pixels.h"
#include "libfrag/image/draw.h"

namespace frag::trainer {

using PageBox = std::array<double, 4>;  // left, top, width and height, in pixels of the page

class PaintBlocks {
 public:
  // With `is_fine`, each pixel is a cell, and an image of over 1.6 megapixels has several blocks.
  PaintBlocks(const SourcePixels& source, const PageInfo& page, bool is_fine = false);

  // The edge of a cell, in pixels of the source. A cell has the features of its middle pixel.
  std::int64_t step() const { return step_; }
  Box all_cells() const { return {0, 0, columns_, rows_}; }
  std::size_t size() const;
  Box cells_of(std::size_t block) const;
  PageBox on_page(const Box& cells) const;

  // The rectangle of blocks, row by row, to show around `place` on the page (default: the middle).
  std::vector<std::size_t> around(const std::optional<Point>& place) const;

  // Whether a mask of `width` x `height` shows the whole page, at full or at a smaller scale.
  bool fits(std::int64_t width, std::int64_t height) const;
  // The value of `mask`, which covers the page, at each of `cells`: one byte each, row by row.
  std::string values_in(const Image& mask, const Box& cells) const;

 private:
  std::int64_t per_row() const { return (columns_ - 1) / edge_ + 1; }

  Footprint footprint_;
  std::int64_t page_width_, page_height_;
  std::int64_t step_, columns_, rows_;
  std::int64_t edge_;  // of a block, in cells
};

}  // namespace frag::trainer
