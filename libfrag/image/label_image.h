// SPDX-License-Identifier: Apache-2.0
//
// An image with a class number per pixel: a mask or a predicted map. It is run-length encoded in
// tiles, so that a slide's map fits into memory and any part of it can be read directly. Threads
// may read it, or set different tiles, at the same time.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "frag/render.h"
#include "libfrag/image/geometry/box.h"
#include "libfrag/image/image.h"

namespace frag {

// An array with a value for each class number, including kUnlabelled.
template <class Value>
using PerLabel = std::array<Value, kUnlabelled + 1>;

class LabelImage {
 public:
  static constexpr std::int64_t kTile = 512;

  // An image without pixels yet. They can be read once set() or add_row() has given them.
  LabelImage(std::int64_t width, std::int64_t height);

  // The bytes of a mask file (docs/reference/dataset-format.md), equal on every machine.
  std::string bytes() const;
  // Parses the output of bytes(). Errc::bad_input unless the runs cover exactly this size.
  static LabelImage from_bytes(std::string_view bytes, std::int64_t width, std::int64_t height);
  // Parses one image from the start of `bytes`, and leaves the rest in `bytes`. Errc::bad_input.
  static LabelImage take_from(std::string_view& bytes, std::int64_t width, std::int64_t height);
  static LabelImage filled(std::int64_t width, std::int64_t height, std::uint8_t number);

  std::int64_t width() const { return width_; }
  std::int64_t height() const { return height_; }
  std::size_t tiles() const { return runs_.size(); }
  std::size_t tiles_per_row() const { return static_cast<std::size_t>((width_ - 1) / kTile + 1); }
  // The pixels that `tile` covers. Tiles count row by row, and are clipped at the image's edges.
  Box box_of(std::size_t tile) const;
  std::size_t memory() const;

  // Sets one tile from `numbers`, an 8-bit grey image of class numbers with the tile's size.
  void set(std::size_t tile, const Image& numbers);
  // Sets one tile from `numbers`, which has exactly the tile's size.
  void set(std::size_t tile, LabelImage numbers) { runs_[tile] = std::move(numbers.runs_.at(0)); }
  // Sets row `y` from width() class numbers. Add rows from top to bottom; do not mix with set().
  void add_row(std::int64_t y, const std::uint8_t* numbers);
  // Replaces each class number n by numbers[n]. Different numbers that occur must stay different.
  void renumber(const PerLabel<std::uint8_t>& numbers);

  // The number of pixels of each class number.
  PerLabel<std::uint64_t> areas() const;
  // Whether a tile that `box` touches has a class that `numbers` flags; `box` itself may have none.
  bool may_have(const Box& box, const PerLabel<bool>& numbers) const;
  Image part(const Box& box) const;
  // The class numbers as a grey image of the given size, by nearest-neighbour resizing.
  Image resized(std::int64_t width, std::int64_t height) const;
  // The part `box` of the image after nearest-neighbour resizing to `width` by `height`.
  Image resized(std::int64_t width, std::int64_t height, const Box& box) const;

 private:
  // The high 24 bits count the tile's pixels up to the end of the run; the low 8 are its number.
  using Run = std::uint32_t;

  template <class Take>
  void for_each_run(std::int64_t y, std::int64_t left, std::int64_t right, const Take& take) const;

  std::int64_t width_, height_;
  std::vector<std::vector<Run>> runs_;  // by tile; a run may continue in the next row
};

// Calls visit(y, numbers) for each row, and holds only a few at a time.
void for_each_row(const LabelImage& labels,
                  const std::function<void(std::int64_t, const std::uint8_t*)>& visit);

// Resizes a grey image of class numbers by nearest neighbour, as LabelImage::resized() does.
Image resize_labels(const Image& numbers, std::int64_t width, std::int64_t height);

}  // namespace frag
