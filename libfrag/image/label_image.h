// SPDX-License-Identifier: Apache-2.0
//
// An image with a class number per pixel: a mask or a predicted map. It is held as runs of equal
// numbers, so that a slide's fits into memory and any part of it can be read at once. Threads may
// read it, or set different tiles, at the same time.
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

// A value for each number that a pixel can have.
template <class Value>
using PerLabel = std::array<Value, kUnlabelled + 1>;

class LabelImage {
 public:
  static constexpr std::int64_t kTile = 512;

  // Its pixels can be read once set() or add_row() has given them.
  LabelImage(std::int64_t width, std::int64_t height);

  // The file of a mask, as docs/reference/dataset-format.md describes it. Equal pixels give equal
  // bytes on every machine.
  std::string bytes() const;
  // Errc::bad_input unless the runs cover exactly an image of that size.
  static LabelImage from_bytes(std::string_view bytes, std::int64_t width, std::int64_t height);
  // The same if other bytes follow, which remain in `bytes`.
  static LabelImage take_from(std::string_view& bytes, std::int64_t width, std::int64_t height);
  static LabelImage filled(std::int64_t width, std::int64_t height, std::uint8_t number);

  std::int64_t width() const { return width_; }
  std::int64_t height() const { return height_; }
  std::size_t tiles() const { return runs_.size(); }
  std::size_t tiles_per_row() const { return static_cast<std::size_t>((width_ - 1) / kTile + 1); }
  // Tiles count row by row; the last ones end with the image.
  Box box_of(std::size_t tile) const;
  std::size_t memory() const;

  // `numbers` is grey, of the tile's size.
  void set(std::size_t tile, const Image& numbers);
  // The same from an image that is one tile.
  void set(std::size_t tile, LabelImage numbers) { runs_[tile] = std::move(numbers.runs_.at(0)); }
  // Instead of set(), for the rows from the top to the bottom. `numbers` has width() of them.
  void add_row(std::int64_t y, const std::uint8_t* numbers);
  // Different numbers that occur must stay different.
  void renumber(const PerLabel<std::uint8_t>& numbers);

  // How many pixels have each number.
  PerLabel<std::uint64_t> areas() const;
  // False if no tile that `box` touches has one of these numbers.
  bool may_have(const Box& box, const PerLabel<bool>& numbers) const;
  Image part(const Box& box) const;
  // The class at the centre of each pixel of an image of that size.
  Image resized(std::int64_t width, std::int64_t height) const;
  // A part of such an image.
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

// LabelImage::resized() for a grey image of class numbers.
Image resize_labels(const Image& numbers, std::int64_t width, std::int64_t height);

}  // namespace frag
