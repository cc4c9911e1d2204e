// SPDX-License-Identifier: Apache-2.0
//
// Helpers for maps of pixels: boxes, parts of an image that is mirrored at its edges, and planes
// with a number per pixel. Thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "libfrag/dataset/source_cache.h"
#include "libfrag/image/geometry/box.h"

namespace frag::trainer {

// The edge in pixels of the fragments whose patches describe the pixels of a map.
inline constexpr std::int64_t kPatchTile = 224;

// The part of an image that a classifier reads to map some tiles. For a network, it is shrunk.
struct MapInput {
  Image pixels;
  Box known, image;  // the part and the whole, in image pixels; a network's part may overhang
};

// A view of a whole image, or of the part that a MapInput has. Its source must outlive it.
class PixelWindow {
 public:
  PixelWindow(const DecodedSource& all);  // NOLINT(google-explicit-constructor): it is that image
  explicit PixelWindow(const MapInput& part)
      : pixels_(&part.pixels), known_(part.known), image_(part.image) {}

  const Box& known() const { return known_; }
  const Box& image() const { return image_; }
  // Returns a copy of the pixels in `box`, which must lie within known().
  Image read(const Box& box) const;

 private:
  const Image* pixels_ = nullptr;  // either this or `by_region_` is set
  const SourcePixels* by_region_ = nullptr;
  Box known_, image_;
};

// Returns the box of the whole image.
Box extent_of(const DecodedSource& pixels);

inline double area_of_box(const Box& box) {
  return static_cast<double>(box.width * box.height);
}
// These convert between a box of pixels and the cells of `step` x `step` pixels that it touches.
Box cells_under(const Box& box, std::int64_t step);
Box pixels_of_cells(const Box& cells, std::int64_t step);
// Returns `inner` in coordinates that start at the corner of `outer`.
inline Box box_within(const Box& inner, const Box& outer) {
  return {inner.x - outer.x, inner.y - outer.y, inner.width, inner.height};
}

// Returns the pixels of `box`, which overlaps the image. Beyond its edges, the image is mirrored.
Image mirrored_part(const PixelWindow& pixels, const Box& box);

// Returns the cells of `step` x `step` pixels that `box` touches, and one more on each side.
Box cells_around(const Box& box, std::int64_t step);

// Fills `plane`, which is `box` row by row, by bilinear interpolation. `cells` has the values of
// cells_around(box, step), with `stride` numbers from row to row.
void enlarge_cells(const float* cells, std::size_t stride, std::int64_t step, const Box& box,
                   std::span<float> plane);

// Returns each plane's sum over `box`. The planes cover `known`, which includes the box.
std::vector<double> sums_of_planes(std::span<const float> planes, const Box& known, const Box& box);
// Returns a grey image with the number of the largest plane at each pixel; the first wins a tie.
Image most_probable_classes(std::span<const float> planes, const Box& box);

}  // namespace frag::trainer
