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

// All of it.
Box extent_of(const DecodedSource& pixels);

// With `margin` more pixels on each side.
Box widened(const Box& box, std::int64_t margin);
// What both have; they overlap.
Box common_part(const Box& one, const Box& other);

// `box` overlaps the image. Beyond its edges, the image continues as its mirror image.
Image mirrored_part(const DecodedSource& pixels, const Box& box);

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
