// SPDX-License-Identifier: Apache-2.0
//
// Runs of samples, which render.cc passes to the vector code in render_kernel.cc, and the
// arithmetic of one sample. Private to libfrag/image. Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <cstring>

namespace frag {

// Fractional bits of a sample's position (P in render.h) and of its weights (B).
constexpr int place_bits(int sample_bits) {
  return sample_bits == 16 ? 20 : 12;
}
constexpr int weight_bits(int sample_bits) {
  return sample_bits == 16 ? 16 : 12;
}
// Half of 1/2^B pixel, in units of 1/2^P pixel; 0 if P = B. Add it to a position before dropping
// bits to round to nearest.
constexpr std::int64_t half_weight(int sample_bits) {
  return (std::int64_t{1} << (place_bits(sample_bits) - weight_bits(sample_bits))) / 2;
}

// Maximum length of a run in samples, and maximum number of runs rendered together.
inline constexpr std::int64_t kRunLength = 256;
// Maximum number of lanes that the vector code processes at once.
inline constexpr std::int64_t kMaxLanes = 16;

// The positions of a run's samples, relative to the smallest position in each direction, in 1/2^P
// pixel. Equal for all runs with the same columns. The last position is repeated after the end, so
// that whole vectors can be read.
struct RunColumns {
  std::int64_t count = 0;  // in [1, kRunLength]
  alignas(64) std::int32_t x[kRunLength + kMaxLanes];
  alignas(64) std::int32_t y[kRunLength + kMaxLanes];
};

// Consecutive samples in one row of a tile. All of their neighbours are inside the source.
struct Run {
  // The smallest position in each direction, plus half_weight(): pixel, and fraction in [0, 2^P).
  std::int64_t left, top;
  std::int32_t x, y;
  std::uint8_t* out;  // where to write the first sample
};

// Describes pixels in memory.
struct PixelLayout {
  const std::uint8_t* first;  // the pixel at left = 0, top = 0
  std::int64_t stride;        // bytes from one row to the next
  std::int64_t channels;      // 1 or 3
  int bits;                   // per sample: 8, or 16 with one channel
  std::int64_t rows;          // rows of `stride` bytes that can be read, starting at `first`

  const std::uint8_t* at(std::int64_t left, std::int64_t top) const {
    return first + top * stride + left * (channels * bits / 8);
  }
};

// Interpolates between four neighbours, the upper two first, by the formulas in render.h.
inline std::uint8_t interpolate(const std::uint8_t (&p)[2][2], std::int32_t fx, std::int32_t fy) {
  const std::int32_t upper = ((4096 - fx) * p[0][0] + fx * p[0][1]) >> 5;
  const std::int32_t lower = ((4096 - fx) * p[1][0] + fx * p[1][1]) >> 5;
  return static_cast<std::uint8_t>((upper + ((8 * fy * (lower - upper) + (1 << 14)) >> 15) + 64) >>
                                   7);
}

inline std::uint16_t interpolate(const std::uint16_t (&p)[2][2], std::int64_t fx, std::int64_t fy) {
  const std::int64_t upper = (65536 - fx) * p[0][0] + fx * p[0][1];
  const std::int64_t lower = (65536 - fx) * p[1][0] + fx * p[1][1];
  return static_cast<std::uint16_t>(((65536 - fy) * upper + fy * lower + (std::int64_t{1} << 31)) >>
                                    32);
}

// Renders one sample in every channel. `at` is the upper left neighbour; fx and fy are in 1/2^B.
template <int kChannels, typename Sample>
inline void render_sample(const std::uint8_t* at, std::int64_t stride, std::int32_t fx,
                          std::int32_t fy, std::uint8_t* out) {
  Sample upper[2 * kChannels], lower[2 * kChannels], mixed[kChannels];
  std::memcpy(upper, at, sizeof upper);
  std::memcpy(lower, at + stride, sizeof lower);
  for (int i = 0; i < kChannels; ++i) {
    const Sample neighbours[2][2] = {{upper[i], upper[i + kChannels]},
                                     {lower[i], lower[i + kChannels]}};
    mixed[i] = interpolate(neighbours, fx, fy);
  }
  std::memcpy(out, mixed, sizeof mixed);
}

// The same for any number of channels.
template <typename Sample>
inline void render_channels(const PixelLayout& layout, const std::uint8_t* at, std::int32_t fx,
                            std::int32_t fy, std::uint8_t* out) {
  const auto* upper = reinterpret_cast<const Sample*>(at);
  const auto* lower = reinterpret_cast<const Sample*>(at + layout.stride);
  const std::int64_t channels = layout.channels;
  for (std::int64_t i = 0; i < channels; ++i) {
    const Sample neighbours[2][2] = {{upper[i], upper[i + channels]},
                                     {lower[i], lower[i + channels]}};
    reinterpret_cast<Sample*>(out)[i] = interpolate(neighbours, fx, fy);
  }
}

inline void render_sample(const PixelLayout& layout, const std::uint8_t* at, std::int32_t fx,
                          std::int32_t fy, std::uint8_t* out) {
  if (layout.bits == 16) return render_channels<std::uint16_t>(layout, at, fx, fy, out);
  render_channels<std::uint8_t>(layout, at, fx, fy, out);
}

}  // namespace frag
