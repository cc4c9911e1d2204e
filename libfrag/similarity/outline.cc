// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/outline.h"

#include <algorithm>

namespace frag {
namespace {

constexpr int kOutlineEdge = Outline::kEdge;
using Samples = std::array<std::int64_t, kOutlineEdge * kOutlineEdge>;

// The mean of the 9x9 samples around each sample. Samples are mirrored at the edges.
Samples mean_around(const Samples& samples) {
  constexpr int kRadius = 4, kArea = (2 * kRadius + 1) * (2 * kRadius + 1);
  const auto inside = [](int i) {
    return i < 0 ? -1 - i : i >= kOutlineEdge ? 2 * kOutlineEdge - 1 - i : i;
  };
  Samples means{};
  for (int y = 0; y < kOutlineEdge; ++y) {
    for (int x = 0; x < kOutlineEdge; ++x) {
      std::int64_t sum = 0;
      for (int v = y - kRadius; v <= y + kRadius; ++v) {
        for (int u = x - kRadius; u <= x + kRadius; ++u)
          sum += samples[inside(v) * kOutlineEdge + inside(u)];
      }
      means[y * kOutlineEdge + x] = sum / kArea;
    }
  }
  return means;
}

// cos(pi n / 32) in 1/2^14 for n in [0, 64). A table, because libm differs between machines.
constexpr std::array<std::int64_t, 64> make_cosines() {
  constexpr std::array<std::int64_t, 17> kQuarter = {16384, 16305, 16069, 15679, 15137, 14449,
                                                     13623, 12665, 11585, 10394, 9102,  7723,
                                                     6270,  4756,  3196,  1606,  0};
  std::array<std::int64_t, 64> table{};
  for (int n = 0; n <= 16; ++n) {
    table[n] = kQuarter[n];
    table[32 - n] = -kQuarter[n];
    table[32 + n] = -kQuarter[n];
    if (n > 0) table[64 - n] = kQuarter[n];
  }
  return table;
}

std::uint64_t hash_of(const std::array<std::int8_t, kOutlineEdge * kOutlineEdge>& samples) {
  constexpr int kBits = 8;  // frequencies per axis
  static constexpr std::array<std::int64_t, 64> kCosines = make_cosines();
  const auto cosine = [](int frequency, int sample) {
    return kCosines[static_cast<std::size_t>(frequency * (2 * sample + 1)) % 64];
  };
  std::array<std::int64_t, kBits * kBits> coefficients{};
  for (int v = 0; v < kBits; ++v) {
    for (int y = 0; y < kOutlineEdge; ++y) {
      std::int64_t across = 0;
      for (int x = 0; x < kOutlineEdge; ++x)
        across += samples[y * kOutlineEdge + x] * cosine(v + 1, x);
      for (int u = 0; u < kBits; ++u) coefficients[u * kBits + v] += across * cosine(u + 1, y);
    }
  }
  std::uint64_t bits = 0;
  for (int i = 0; i < kBits * kBits; ++i) bits |= std::uint64_t{coefficients[i] > 0} << i;
  return bits;
}

std::int64_t outline_product(const Outline& first, const Outline& second) {
  std::int32_t sum = 0;
  for (std::size_t i = 0; i < first.detail.size(); ++i)
    sum += std::int16_t{first.detail[i]} * std::int16_t{second.detail[i]};
  return sum;
}

}  // namespace

Outline outline_of(std::span<const std::int32_t> means) {
  constexpr int kCell = kMeans / kOutlineEdge;
  constexpr std::int64_t kLevel = 256 * kCell * kCell;  // one grey level
  Samples relief{}, squares{};
  for (int i = 0; i < kMeans * kMeans; ++i)
    relief[i / kMeans / kCell * kOutlineEdge + i % kMeans / kCell] += means[i];
  const Samples around = mean_around(relief);
  for (std::size_t i = 0; i < relief.size(); ++i) relief[i] -= around[i];
  for (std::size_t i = 0; i < relief.size(); ++i) squares[i] = relief[i] * relief[i];
  const Samples deviations = mean_around(squares);
  Outline outline;
  for (std::size_t i = 0; i < relief.size(); ++i) {
    const std::int64_t deviation = integer_root(deviations[i]) + kLevel * 2 / 3;
    outline.detail[i] =
        static_cast<std::int8_t>(std::clamp<std::int64_t>(40 * relief[i] / deviation, -127, 127));
  }
  outline.norm = integer_root(outline_product(outline, outline));
  outline.hash = hash_of(outline.detail);
  return outline;
}

Outline turn(const Outline& outline, int symmetry) {
  Outline turned;
  turned.norm = outline.norm;
  for (int y = 0; y < kOutlineEdge; ++y) {
    for (int x = 0; x < kOutlineEdge; ++x)
      turned.detail[y * kOutlineEdge + x] =
          outline.detail[turned_index(symmetry, x, y, kOutlineEdge)];
  }
  turned.hash = hash_of(turned.detail);
  return turned;
}

int likeness(const Outline& first, const Outline& second) {
  if (first.norm == 0 || second.norm == 0) return 0;
  return static_cast<int>(outline_product(first, second) * 1000 / (first.norm * second.norm));
}

}  // namespace frag
