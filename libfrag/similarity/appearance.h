// SPDX-License-Identifier: Apache-2.0
//
// What an image looks like as a whole: its size, light, colour and texture. Images of one specimen
// resemble each other in these, wherever they were taken on it. Pure functions; thread-safe.
#pragma once

#include <array>
#include <span>

#include "libfrag/image/image.h"

namespace frag {

using Appearance = std::array<float, 72>;

// Takes about 1 ns per pixel and 1 ms.
Appearance appearance_of(const Image& image);
// The same from a reduced copy of an image that has this size.
Appearance appearance_of(const Image& reduced, std::int64_t width, std::int64_t height);

// Replaces each number by its rank among the images, from -0.5 to 0.5, so that all count equally.
void rank_appearances(std::span<Appearance> images);

// Adds `factor` times `one`.
void add_to(Appearance& sum, const Appearance& one, float factor = 1);
float scalar_product(const Appearance& one, const Appearance& other);
float squared_distance(const Appearance& one, const Appearance& other);

// Leaves only how each image differs from their mean, at length 1 unless it does not differ.
void keep_deviations(std::span<Appearance> images);

}  // namespace frag
