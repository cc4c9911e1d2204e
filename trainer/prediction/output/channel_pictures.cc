// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/output/channel_pictures.h"

#include <algorithm>
#include <cmath>
#include <opencv2/core/fast_math.hpp>
#include <vector>

#include "libfrag/base/unicode.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/encode.h"
#include "libfrag/image/formats/read.h"
#include "trainer/data/part_result.h"

namespace frag::trainer {
namespace {

// From 0 to 1, also if the range is empty.
double share_of_range(double level, double low, double high) {
  const double share = (level - low) / (high - low);
  return share > 0 ? std::min(share, 1.0) : 0;
}

std::uint8_t grey_of(double share) {
  return static_cast<std::uint8_t>(cvFloor(255 * share + 0.5));
}

ChannelPicture picture_of_levels(const std::vector<double>& levels, std::int64_t width) {
  std::vector<double> brightest(levels.size() / 1000 + 1);
  std::ranges::partial_sort_copy(levels, brightest, std::greater());
  const double lowest = std::ranges::min(levels), highest = brightest.front();
  ChannelPicture made{Image(width, std::ssize(levels) / width, 1), lowest, highest,
                      brightest.back()};
  const double* level = levels.data();
  for (std::int64_t y = 0; y < made.roots.height(); ++y) {
    for (std::uint8_t& root : std::span(made.roots.row(y), width))
      root = grey_of(std::sqrt(share_of_range(*level++, lowest, highest)));
  }
  return made;
}

}  // namespace

Image ChannelPicture::shown(double black, double white) const {
  Image made = roots.clone();
  for (std::int64_t y = 0; y < made.height(); ++y) {
    for (std::uint8_t& one : std::span(made.row(y), static_cast<std::size_t>(made.width())))
      one = grey_of(share_of_range(std::lerp(lowest, highest, one * one / 65025.0), black, white));
  }
  return made;
}

std::string pictures_of_channels(const Picture& picture) {
  constexpr std::int64_t kLargestEdge = 1100, kRowsAtOnce = 256;
  if (!picture.pixels->whole) return {};
  FileLevels file = picture.levels();
  const bool is_brightfield = file.recorded() < file.names().size();
  if (is_brightfield) return {};
  const std::int64_t width = picture.tiling.width(), height = picture.tiling.height();
  const std::int64_t step = (std::max(width, height) + kLargestEdge - 1) / kLargestEdge;
  std::vector<std::vector<double>> channels(file.recorded());
  for (std::vector<double>& one : channels) one.reserve((width / step + 1) * (height / step + 1));
  for (std::int64_t top = 0; top < height; top += kRowsAtOnce * step) {
    const LevelBlock block = file.read({0, top, width, std::min(kRowsAtOnce * step, height - top)});
    for (std::int64_t y = 0; y < block.height; y += step) {
      for (std::int64_t x = 0; x < width; x += step) {
        for (auto channel = channels.begin(); const double level : block.at(x, y))
          channel++->push_back(std::isfinite(level) ? level : 0);
      }
    }
  }
  ComputedPart all;
  for (std::size_t c = 0; c < channels.size(); ++c) {
    const ChannelPicture one = picture_of_levels(channels[c], (width + step - 1) / step);
    all.head[printable(file.names()[c])] = {
        {"number", c}, {"lowest", one.lowest}, {"highest", one.highest}, {"bright", one.bright}};
    all.blobs[std::to_string(c)] = encode_jpeg(one.roots);
  }
  return write_part(all, {});
}

std::optional<ChannelPicture> picture_of_channel(std::string file, const std::string& channel) {
  const std::string what = "the picture of a channel";
  ComputedPart all = read_part(std::move(file));
  if (!all.head.contains(channel)) return std::nullopt;
  const Json& own = all.head[channel];
  return ChannelPicture{
      to_gray(decode_image(all.blobs[std::to_string(json_get<int>(own, "number", what))])),
      json_get<double>(own, "lowest", what), json_get<double>(own, "highest", what),
      json_get<double>(own, "bright", what)};
}

}  // namespace frag::trainer
