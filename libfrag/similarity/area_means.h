// SPDX-License-Identifier: Apache-2.0
//
// Reduces an image to a small square of mean grey levels. Integers only, so that results are equal
// on every machine. Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <vector>

#include "libfrag/image/image.h"

namespace frag {

// Means per row and column of the result.
inline constexpr int kMeans = 128;

// The means of kMeans x kMeans equal areas that cover the whole image, row by row, in 1/256 of an
// 8-bit grey level. Always square, whatever the shape of the image. Takes about 1 ns per pixel.
std::vector<std::int32_t> area_means(const Image& image);

// The square root of a number in [0, 2^52], rounded down.
std::int64_t integer_root(std::int64_t value);

}  // namespace frag
