// SPDX-License-Identifier: Apache-2.0
//
// The cells of an image for which a preview has features, and the blocks of cells that are computed
// together. An ordinary image is one block. Of a slide, only those are computed that have strokes
// or are looked at. A value.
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
  // If it `is_fine`, each pixel is a cell, and an image of over 1.6 megapixels has several blocks.
  PaintBlocks(const SourcePixels& source, const PageInfo& page, bool is_fine = false);

  // A cell has this many pixels of the source per edge, and the features of the one in its middle.
  std::int64_t step() const { return step_; }
  Box all_cells() const { return {0, 0, columns_, rows_}; }
  std::size_t size() const;
  Box cells_of(std::size_t block) const;
  PageBox on_page(const Box& cells) const;

  // The blocks that a preview shows around that pixel of the page. They form a rectangle, row by
  // row.
  std::vector<std::size_t> around(const std::optional<Point>& place) const;

  // Whether a mask of that size shows the whole page, at its own or a smaller scale.
  bool fits(std::int64_t width, std::int64_t height) const;
  // The value of that mask at each of the cells, row by row.
  std::string values_in(const Image& mask, const Box& cells) const;

 private:
  std::int64_t per_row() const { return (columns_ - 1) / edge_ + 1; }

  Footprint footprint_;
  std::int64_t page_width_, page_height_;
  std::int64_t step_, columns_, rows_;
  std::int64_t edge_;  // of a block, in cells
};

}  // namespace frag::trainer
