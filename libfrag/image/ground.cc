// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/ground.h"

#include <algorithm>
#include <cstdlib>
#include <vector>

#include "libfrag/image/render.h"

namespace frag {
namespace {

int level_at(const Image& image, std::int64_t x, std::int64_t y, std::int64_t channel) {
  const std::int64_t place = x * image.channels() + channel;
  return image.bits() == 16 ? image.row16(y)[place] : image.row(y)[place];
}

std::vector<int> outermost_levels(const Image& image, std::int64_t channel) {
  std::vector<int> levels;
  for (std::int64_t y = 0; y < image.height(); ++y) {
    const bool is_whole = y == 0 || y + 1 == image.height();
    const std::int64_t step = is_whole ? 1 : std::max<std::int64_t>(1, image.width() - 1);
    for (std::int64_t x = 0; x < image.width(); x += step)
      levels.push_back(level_at(image, x, y, channel));
  }
  return levels;
}

int lower_median(std::vector<int> levels) {
  const auto middle = levels.begin() + (std::ssize(levels) - 1) / 2;
  std::ranges::nth_element(levels, middle);
  return *middle;
}

Image laid_on_ground(const Image& image, std::int64_t width, std::int64_t height) {
  const std::int64_t channels = image.channels(), bytes = image.pixel_bytes();
  Image out(width, height, image.channels(), image.bits());
  for (std::int64_t c = 0; c < channels; ++c) {
    const int level = lower_median(outermost_levels(image, c));
    for (std::int64_t x = 0; x < width; ++x) {
      if (image.bits() == 16) {
        out.row16(0)[x * channels + c] = static_cast<std::uint16_t>(level);
      } else {
        out.row(0)[x * channels + c] = static_cast<std::uint8_t>(level);
      }
    }
  }
  for (std::int64_t y = 1; y < height; ++y) std::copy_n(out.row(0), width * bytes, out.row(y));
  const std::int64_t left = (width - image.width()) / 2, top = (height - image.height()) / 2;
  for (std::int64_t y = 0; y < image.height(); ++y)
    std::copy_n(image.row(y), image.width() * bytes, out.row(top + y) + left * bytes);
  return out;
}

}  // namespace

Image padded_to_square(const Image& image) {
  const std::int64_t edge = std::max(image.width(), image.height());
  return laid_on_ground(image, edge, edge);
}

// The renderer repeats the outermost pixels of its source, so a frame of one pixel is enough.
Image turned_on_ground(const Image& image, const Angle& angle) {
  const std::int64_t width = image.width(), height = image.height();
  return render_tile(laid_on_ground(image, width + 2, height + 2), angle,
                     {-width * kSubpixel / 2, -height * kSubpixel / 2, width, height});
}

bool has_plain_ground(const Image& image) {
  constexpr double kPlainShare = 0.75;
  constexpr int kContrastFactor = 20;
  for (std::int64_t c = 0; c < image.channels(); ++c) {
    const std::vector<int> outermost = outermost_levels(image, c);
    const int ground = lower_median(outermost);
    int contrast = 0;
    for (std::int64_t y = 0; y < image.height(); ++y) {
      for (std::int64_t x = 0; x < image.width(); ++x)
        contrast = std::max(contrast, std::abs(level_at(image, x, y, c) - ground));
    }
    const auto plain = std::ranges::count_if(outermost, [&](int level) {
      return kContrastFactor * std::abs(level - ground) <= contrast;
    });
    if (static_cast<double>(plain) < kPlainShare * static_cast<double>(outermost.size()))
      return false;
  }
  return true;
}

}  // namespace frag
