// SPDX-License-Identifier: Apache-2.0
//
// What filters and patches share: parts of an image that is mirrored at its edges, and maps of
// features with a number per pixel. Thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "libfrag/dataset/source_cache.h"
#include "libfrag/image/geometry/box.h"

namespace frag::trainer {

// The edge in pixels of the fragments whose patches describe the pixels of a map.
inline constexpr std::int64_t kPatchTile = 224;

// A box of an image, with all that a classifier reads for some tiles. A network has it shrunk.
struct MapInput {
  Image pixels;
  Box known, image;  // in pixels of the image; for a network, the first may extend beyond it
};

// An image, or the box of it that a MapInput has. What it was made from must outlive it.
class PixelWindow {
 public:
  PixelWindow(const DecodedSource& all);  // NOLINT(google-explicit-constructor): it is that image
  explicit PixelWindow(const MapInput& part)
      : pixels_(&part.pixels), known_(part.known), image_(part.image) {}

  const Box& known() const { return known_; }
  const Box& image() const { return image_; }
  // `box` lies within known().
  Image read(const Box& box) const;

 private:
  const Image* pixels_ = nullptr;  // one of these two
  const SourcePixels* by_region_ = nullptr;
  Box known_, image_;
};

// All of it.
Box extent_of(const DecodedSource& pixels);

inline double area_of_box(const Box& box) {
  return static_cast<double>(box.width * box.height);
}
// The cells of `step` pixels that `box` touches, and the pixels of such cells.
Box cells_under(const Box& box, std::int64_t step);
Box pixels_of_cells(const Box& cells, std::int64_t step);
// `inner`, counted from the corner of `outer`.
inline Box box_within(const Box& inner, const Box& outer) {
  return {inner.x - outer.x, inner.y - outer.y, inner.width, inner.height};
}

// `box` overlaps the image. Beyond its edges, the image continues as its mirror image.
Image mirrored_part(const PixelWindow& pixels, const Box& box);

// The cells of `step` x `step` pixels between whose centres the pixels of `box` lie.
Box cells_around(const Box& box, std::int64_t step);

// Fills `plane`, which is `box` row by row, by bilinear interpolation. `cells` are the numbers of
// cells_around() it, with `stride` numbers from row to row.
void enlarge_cells(const float* cells, std::size_t stride, std::int64_t step, const Box& box,
                   std::span<float> plane);

// Each plane covers `known`, and is summed over `box` within it.
std::vector<double> sums_of_planes(std::span<const float> planes, const Box& known, const Box& box);
// The number of the plane that is largest at each pixel of `box`, and the first of equals.
Image most_probable_classes(std::span<const float> planes, const Box& box);

}  // namespace frag::trainer
