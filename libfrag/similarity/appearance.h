// SPDX-License-Identifier: Apache-2.0
//
// A descriptor of a whole image: its size, brightness, colour and texture. Images of one specimen
// resemble each other in these, wherever on it they were taken. Pure functions; thread-safe.
#pragma once

#include <array>
#include <span>

#include "libfrag/image/image.h"

namespace frag {

using Appearance = std::array<float, 72>;

// Describes the image's size, brightness, colour and texture. Takes 1 ms plus about 1 ns per pixel.
Appearance appearance_of(const Image& image);
// The descriptor of an image of `width` by `height` pixels, computed from a reduced copy of it.
Appearance appearance_of(const Image& reduced, std::int64_t width, std::int64_t height);

// Replaces each number by its rank among the images, from -0.5 to 0.5, so that all count equally.
void rank_appearances(std::span<Appearance> images);

void add_to(Appearance& sum, const Appearance& one, float factor = 1);
float scalar_product(const Appearance& one, const Appearance& other);
float squared_distance(const Appearance& one, const Appearance& other);

// Subtracts the mean of `images` from each, and scales the result to length 1 unless it is zero.
void keep_deviations(std::span<Appearance> images);

}  // namespace frag
