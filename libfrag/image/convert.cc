// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/convert.h"

#include <opencv2/core.hpp>

#include <algorithm>
#include <iterator>

#include "libfrag/image/mat.h"

namespace frag {

namespace {

// Red, green and blue first, as for three dyes.
constexpr std::uint8_t kDyeColours[][3] = {{255, 0, 0},   {0, 255, 0},    {0, 0, 255},
                                           {255, 0, 255}, {255, 255, 0},  {0, 255, 255},
                                           {255, 128, 0}, {255, 255, 255}};

Image brightest_channel(const Image& image) {
  Image gray = channel_of(image, 0);
  cv::Mat brightest = as_mat(gray);
  for (int channel = 1; channel < image.channels(); ++channel) {
    const Image one = channel_of(image, channel);
    cv::max(brightest, as_mat(one), brightest);
  }
  return gray;
}

Image composite(const Image& dyes) {
  Image rgb(dyes.width(), dyes.height(), 3);
  const auto channels = static_cast<std::size_t>(dyes.channels());
  for (std::int64_t y = 0; y < dyes.height(); ++y) {
    const std::uint8_t* in = dyes.row(y);
    std::uint8_t* out = rgb.row(y);
    for (std::int64_t x = 0; x < dyes.width(); ++x, out += 3) {
      for (std::size_t dye = 0; dye < channels; ++dye, ++in) {
        const auto& colour = kDyeColours[dye % std::size(kDyeColours)];
        for (std::size_t i = 0; i < 3; ++i)
          out[i] = std::max(out[i], static_cast<std::uint8_t>(*in * colour[i] / 255));
      }
    }
  }
  return rgb;
}

}  // namespace

Image to_gray(const Image& image) {
  if (image.channels() == 1) return image.clone();
  if (image.channels() > 3 || image.bits() == 16) return brightest_channel(image);
  Image gray(image.width(), image.height(), 1);
  for (std::int64_t y = 0; y < image.height(); ++y) {
    const std::uint8_t* in = image.row(y);
    std::uint8_t* out = gray.row(y);
    for (std::int64_t x = 0; x < image.width(); ++x, in += 3) {
      out[x] = static_cast<std::uint8_t>(
          (19595u * in[0] + 38470u * in[1] + 7471u * in[2] + 32768u) >> 16);
    }
  }
  return gray;
}

Image to_rgb(const Image& image) {
  if (image.bits() == 16) return to_rgb(to_8_bit(image));
  if (image.channels() == 3) return image.clone();
  if (image.channels() > 3) return composite(image);
  Image rgb(image.width(), image.height(), 3);
  for (std::int64_t y = 0; y < image.height(); ++y) {
    const std::uint8_t* in = image.row(y);
    std::uint8_t* out = rgb.row(y);
    for (std::int64_t x = 0; x < image.width(); ++x, out += 3) out[0] = out[1] = out[2] = in[x];
  }
  return rgb;
}

Image to_8_bit(const Image& image) {
  if (image.bits() == 8) return image.clone();
  Image out(image.width(), image.height(), image.channels());
  for (std::int64_t y = 0; y < image.height(); ++y) {
    const std::uint16_t* in = image.row16(y);
    std::uint8_t* to = out.row(y);
    for (std::int64_t i = 0; i < image.width() * image.channels(); ++i) to[i] = to_8_bits(in[i]);
  }
  return out;
}

Image channel_of(const Image& image, int channel) {
  Image out(image.width(), image.height(), 1, image.bits());
  cv::Mat to = as_mat(out);
  cv::extractChannel(as_mat(image), to, channel);
  return out;
}

Image join_channels(std::span<const Image> channels) {
  const Image& first = channels.front();
  Image out(first.width(), first.height(), std::max<std::int64_t>(3, std::ssize(channels)),
            first.bits());
  cv::Mat to = as_mat(out);
  for (std::size_t i = 0; i < channels.size(); ++i)
    cv::insertChannel(as_mat(channels[i]), to, static_cast<int>(i));
  return out;
}

}  // namespace frag
