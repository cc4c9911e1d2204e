// SPDX-License-Identifier: Apache-2.0
//
// Converts between kinds of pixels, equally on every machine. Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <span>

#include "libfrag/image/image.h"

namespace frag {

// Converts RGB to grey: (19595 R + 38470 G + 7471 B + 32768) / 65536, which is ITU-R BT.601 luma in
// 16-bit fixed point. A grey image is copied and keeps its bits. Dyes (over three
// channels, or 16 bits) give their brightest sample.
Image to_gray(const Image& image);

// Converts grey to 8-bit RGB with three equal channels. An RGB image is copied. More channels
// are shown in a colour each.
Image to_rgb(const Image& image);

// Converts 16-bit samples to 8 bits by to_8_bits(). An 8-bit image is copied.
Image to_8_bit(const Image& image);

// A channel of an image, as grey.
Image channel_of(const Image& image, int channel);
// Grey images of equal size and bits as the channels of one; two leave a third one black.
Image join_channels(std::span<const Image> channels);

// value * 255 / 65535, rounded to nearest.
constexpr std::uint8_t to_8_bits(std::uint16_t value) {
  return static_cast<std::uint8_t>((value * 255u + 32895u) >> 16);
}

// `value` with opacity `alpha` (0 to 255) on a white background, rounded to nearest.
constexpr std::uint8_t over_white(std::uint8_t value, std::uint8_t alpha) {
  return static_cast<std::uint8_t>((value * alpha + 255u * (255u - alpha) + 127u) / 255u);
}

}  // namespace frag
