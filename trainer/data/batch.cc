// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/batch.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

#include "libfrag/base/random.h"

namespace frag::trainer {
namespace {

// Where the output starts in the source, and how far one step in its x or y moves there.
struct SymmetricWalk {
  std::int64_t start, step_x, step_y;
};

SymmetricWalk walk_of(std::uint8_t symmetry, std::int64_t edge, std::int64_t step_x,
                      std::int64_t step_y) {
  std::int64_t start = 0;
  if ((symmetry & kMirrorX) != 0) {
    start += (edge - 1) * step_x;
    step_x = -step_x;
  }
  if ((symmetry & kMirrorY) != 0) {
    start += (edge - 1) * step_y;
    step_y = -step_y;
  }
  if ((symmetry & kTranspose) != 0) std::swap(step_x, step_y);
  return {start, step_x, step_y};
}

}  // namespace

std::vector<std::uint32_t> shuffled_order(std::size_t count, std::uint64_t seed) {
  std::vector<std::uint32_t> order(count);
  std::iota(order.begin(), order.end(), 0u);
  SplitMix64 stream(seed);
  for (std::size_t i = count; i > 1; --i) std::swap(order[i - 1], order[stream.below(i)]);
  return order;
}

std::vector<std::uint32_t> even_order(std::span<const std::uint32_t> labels, std::uint64_t seed) {
  std::map<std::uint32_t, std::vector<std::uint32_t>> members;
  for (const std::uint32_t i : shuffled_order(labels.size(), seed)) members[labels[i]].push_back(i);
  SplitMix64 stream(mix64(seed + 1));
  std::vector<std::pair<double, std::uint32_t>> places;
  for (const auto& [label, indices] : members) {
    double place = stream.uniform();
    for (const std::uint32_t i : indices)
      places.emplace_back(place++ / static_cast<double>(indices.size()), i);
  }
  std::sort(places.begin(), places.end());
  std::vector<std::uint32_t> order;
  for (const auto& [place, i] : places) order.push_back(i);
  return order;
}

void append_levels(const Image& pixels, std::uint8_t symmetry, std::string& out) {
  const std::int64_t edge = pixels.width(), bytes = pixels.pixel_bytes();
  const auto [start, step_x, step_y] = walk_of(symmetry, edge, bytes, pixels.stride());
  const std::size_t before = out.size();
  out.resize(before + static_cast<std::size_t>(edge * edge * bytes));
  char* to = out.data() + before;
  for (std::int64_t y = 0; y < edge; ++y) {
    const std::uint8_t* row = pixels.row(0) + start + y * step_y;
    for (std::int64_t x = 0; x < edge; ++x) to = std::copy_n(row + x * step_x, bytes, to);
  }
}

Normaliser::Normaliser(const ModelCard& card) : channels_(card.channels), bits_(card.bits) {
  const double unit = levels_per_unit(bits_);
  for (std::size_t c = 0; c < static_cast<std::size_t>(channels_); ++c) {
    for (int value = 0; value < 1 << bits_; ++value) {
      table_.push_back(static_cast<float>((value / unit - card.mean[c]) / card.deviation[c]));
    }
  }
}

void Normaliser::fill(const Image& pixels, float* out) const {
  const auto fill_row = [&](const auto* from) {
    for (std::int64_t x = 0; x < pixels.width(); ++x) {
      for (std::int64_t c = 0; c < channels_; ++c)
        *out++ = table_[static_cast<std::size_t>((c << bits_) + *from++)];
    }
  };
  for (std::int64_t y = 0; y < pixels.height(); ++y)
    bits_ == 16 ? fill_row(pixels.row16(y)) : fill_row(pixels.row(y));
}

void Normaliser::fill(const FragmentSet& set, std::span<const std::uint32_t> indices,
                      std::uint8_t symmetry, float* out) const {
  const std::int64_t edge = set.shape().edge;
  for (std::size_t i = 0; i < indices.size(); ++i) {
    fill(set.pixels(indices[i]), edge, edge * channels_ * bits_ / 8, symmetry,
         out + i * set.values());
  }
}

void Normaliser::add(const Image& pixels, std::uint8_t symmetry, std::uint32_t class_number,
                     FragmentId id, Batch& batch) const {
  append(pixels, symmetry, id, batch);
  batch.labels.push_back(class_number);
}

void Normaliser::add(const Image& pixels, std::uint8_t symmetry, const Image& mask, FragmentId id,
                     Batch& batch) const {
  append(pixels, symmetry, id, batch);
  std::string numbers;
  append_levels(mask, symmetry, numbers);
  for (const char number : numbers) batch.labels.push_back(static_cast<std::uint8_t>(number));
}

void Normaliser::append(const Image& pixels, std::uint8_t symmetry, FragmentId id,
                        Batch& batch) const {
  const std::size_t before = batch.pixels.size();
  batch.pixels.resize(before +
                      static_cast<std::size_t>(pixels.width() * pixels.height() * channels_));
  fill(pixels.row(0), pixels.width(), pixels.stride(), symmetry, batch.pixels.data() + before);
  batch.ids.push_back(id);
}

void Normaliser::fill(const std::uint8_t* pixels, std::int64_t edge, std::int64_t stride,
                      std::uint8_t symmetry, float* out) const {
  if (bits_ == 16) {
    fill_from(reinterpret_cast<const std::uint16_t*>(pixels), edge, stride / 2, symmetry, out);
  } else {
    fill_from(pixels, edge, stride, symmetry, out);
  }
}

// `stride` in samples.
template <class Sample>
void Normaliser::fill_from(const Sample* pixels, std::int64_t edge, std::int64_t stride,
                           std::uint8_t symmetry, float* out) const {
  constexpr std::int64_t kLevels = std::int64_t{1} << (8 * sizeof(Sample));
  const auto [start, step_x, step_y] = walk_of(symmetry, edge, channels_, stride);
  for (std::int64_t y = 0; y < edge; ++y) {
    const Sample* from = pixels + start + y * step_y;
    for (std::int64_t x = 0; x < edge; ++x, from += step_x) {
      for (std::int64_t c = 0; c < channels_; ++c) {
        *out++ = table_[static_cast<std::size_t>(c * kLevels + from[c])];
      }
    }
  }
}

}  // namespace frag::trainer
