// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/bicubic.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include "libfrag/image/resize.h"

namespace frag {
namespace {

// The four source pixels of one enlarged pixel. Those beyond the edge have no weight.
struct CubicTaps {
  std::array<std::int64_t, 4> places{};
  std::array<double, 4> weights{};
};

double catmull_rom(double distance) {
  const double x = std::abs(distance);
  return x < 1 ? (1.5 * x - 2.5) * x * x + 1 : ((-0.5 * x + 2.5) * x - 4) * x + 2;
}

CubicTaps cubic_taps(std::int64_t at, std::int64_t from, std::int64_t to) {
  const double centre =
      (static_cast<double>(at) + 0.5) * static_cast<double>(from) / static_cast<double>(to) - 0.5;
  CubicTaps taps;
  double sum = 0;
  for (std::size_t i = 0; i < taps.places.size(); ++i) {
    const auto place = static_cast<std::int64_t>(std::floor(centre) + static_cast<double>(i)) - 1;
    taps.places[i] = std::clamp<std::int64_t>(place, 0, from - 1);
    if (place == taps.places[i]) taps.weights[i] = catmull_rom(static_cast<double>(place) - centre);
    sum += taps.weights[i];
  }
  for (double& weight : taps.weights) weight /= sum;
  return taps;
}

// Widens the rows and writes them as columns, so that two calls enlarge both edges.
template <class Sample>
Image widened_and_transposed(const Image& image, std::int64_t width) {
  constexpr double kWhite = std::numeric_limits<Sample>::max();
  const std::int64_t channels = image.channels();
  Image out(image.height(), width, channels, image.bits());
  for (std::int64_t x = 0; x < width; ++x) {
    const CubicTaps taps = cubic_taps(x, image.width(), width);
    auto* next = reinterpret_cast<Sample*>(out.row(x));
    for (std::int64_t y = 0; y < image.height(); ++y) {
      const auto* row = reinterpret_cast<const Sample*>(image.row(y));
      for (std::int64_t c = 0; c < channels; ++c) {
        double level = 0.5;  // so that the cast rounds
        for (std::size_t i = 0; i < taps.places.size(); ++i)
          level += taps.weights[i] * row[taps.places[i] * channels + c];
        *next++ = static_cast<Sample>(std::clamp(level, 0.0, kWhite));
      }
    }
  }
  return out;
}

}  // namespace

Image resize_bicubic(const Image& image, std::int64_t width, std::int64_t height) {
  Image small =
      resize_area(image, std::min(width, image.width()), std::min(height, image.height()));
  if (small.width() == width && small.height() == height) return small;
  const auto pass = image.bits() == 16 ? widened_and_transposed<std::uint16_t>
                                       : widened_and_transposed<std::uint8_t>;
  return pass(pass(small, width), height);
}

}  // namespace frag
