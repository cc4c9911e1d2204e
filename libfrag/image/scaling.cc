// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/scaling.h"

#include <algorithm>
#include <vector>

namespace frag {
namespace {

constexpr int kShareBits = 16;
constexpr std::int64_t kBlockWidth = 16384, kBlockHeight = 1024;  // in the source

// The source pixels of one scaled pixel along an axis, and their shares of 2^kShareBits.
struct Taps {
  std::int64_t first = 0;
  std::vector<std::uint32_t> shares;

  std::int64_t end() const { return first + std::ssize(shares); }
};

// Positions are in units of 1 / (2 to) source pixels.
Taps taps_of(std::int64_t pixel, std::int64_t from, std::int64_t to) {
  const std::int64_t one = 2 * to, centre = (2 * pixel + 1) * from, reach = std::max(from, to);
  const std::int64_t begin = std::max<std::int64_t>(0, centre - reach);
  const std::int64_t end = std::min(from * one, centre + reach);
  const auto share_before = [&](std::int64_t source) {
    const std::int64_t covered = std::clamp(source * one, begin, end) - begin;
    return static_cast<std::uint32_t>(((covered << kShareBits) + (end - begin) / 2) /
                                      (end - begin));
  };
  Taps taps{.first = begin / one, .shares = {}};
  for (std::int64_t source = taps.first; source * one < end; ++source)
    taps.shares.push_back(share_before(source + 1) - share_before(source));
  return taps;
}

std::vector<Taps> taps_along(std::int64_t first, std::int64_t count, std::int64_t from,
                             std::int64_t to) {
  std::vector<Taps> taps;
  taps.reserve(static_cast<std::size_t>(count));
  for (std::int64_t i = 0; i < count; ++i) taps.push_back(taps_of(first + i, from, to));
  return taps;
}

// `source` begins at the first taps. Writes at (left, top) of `out`.
template <class Sample>
void scale_block(const Image& source, const std::vector<Taps>& columns,
                 const std::vector<Taps>& rows, std::int64_t left, std::int64_t top, Image& out) {
  const std::int64_t channels = source.channels();
  std::vector<std::uint32_t> line(static_cast<std::size_t>(source.width() * channels));
  for (const Taps& row : rows) {
    std::ranges::fill(line, 0);
    std::int64_t y = row.first - rows.front().first;
    for (const std::uint32_t share : row.shares) {
      const auto* samples = reinterpret_cast<const Sample*>(source.row(y++));
      for (std::size_t i = 0; i < line.size(); ++i) line[i] += share * samples[i];
    }
    Sample* to = reinterpret_cast<Sample*>(out.row(top++)) + left * channels;
    for (const Taps& column : columns) {
      const std::uint32_t* pixel = line.data() + (column.first - columns.front().first) * channels;
      for (std::int64_t channel = 0; channel < channels; ++channel) {
        std::uint64_t sum = std::uint64_t{1} << (2 * kShareBits - 1);
        std::int64_t at = channel;
        for (const std::uint64_t share : column.shares) {
          sum += share * pixel[at];
          at += channels;
        }
        *to++ = static_cast<Sample>(sum >> (2 * kShareBits));
      }
    }
  }
}

}  // namespace

Image AreaScaling::region(const Box& box, const Read& read, bool in_blocks) const {
  const std::int64_t across =
      in_blocks ? std::max<std::int64_t>(1, kBlockWidth * width / source_width) : box.width;
  const std::int64_t down =
      in_blocks ? std::max<std::int64_t>(1, kBlockHeight * height / source_height) : box.height;
  Image out;
  for (std::int64_t top = 0; top < box.height; top += down) {
    const auto rows =
        taps_along(box.y + top, std::min(down, box.height - top), source_height, height);
    for (std::int64_t left = 0; left < box.width; left += across) {
      const auto columns =
          taps_along(box.x + left, std::min(across, box.width - left), source_width, width);
      const std::int64_t x = columns.front().first, y = rows.front().first;
      const Image source = read({x, y, columns.back().end() - x, rows.back().end() - y});
      if (out.empty()) out = Image(box.width, box.height, source.channels(), source.bits());
      if (source.bits() == 16) {
        scale_block<std::uint16_t>(source, columns, rows, left, top, out);
      } else {
        scale_block<std::uint8_t>(source, columns, rows, left, top, out);
      }
    }
  }
  return out;
}

}  // namespace frag
