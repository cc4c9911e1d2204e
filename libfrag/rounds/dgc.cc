// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/dgc.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <limits>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/random.h"

namespace frag::rounds {
namespace {

constexpr std::array kWarmUpShares{0.25, 0.063, 0.015, 0.004};
constexpr std::uint64_t kSampleOneIn = 100;
constexpr std::uint64_t kSmallestSample = 1024;
constexpr double kTooMany = 1.3;
constexpr double kTooFew = 0.8;

std::uint64_t wanted_of(std::uint64_t size, double share) {
  const double wanted = std::round(share * static_cast<double>(size));
  return std::clamp<std::uint64_t>(static_cast<std::uint64_t>(wanted), 1, size);
}

// The `rank`-th largest magnitude, with rank from 1. Reorders `magnitudes`.
float ranked(std::vector<float>& magnitudes, std::uint64_t rank) {
  const auto place = magnitudes.begin() + static_cast<std::ptrdiff_t>(rank - 1);
  std::nth_element(magnitudes.begin(), place, magnitudes.end(), std::greater<>());
  return *place;
}

std::vector<float> magnitudes_of(std::span<const float> values) {
  std::vector<float> magnitudes(values.size());
  std::transform(values.begin(), values.end(), magnitudes.begin(),
                 [](float v) { return std::abs(v); });
  return magnitudes;
}

float sampled_threshold(std::span<const float> values, double share, std::uint64_t seed) {
  const std::uint64_t size = std::max(kSmallestSample, values.size() / kSampleOneIn);
  std::vector<float> sample;
  if (size >= values.size()) {
    sample = magnitudes_of(values);
  } else {
    SplitMix64 stream(seed);
    for (std::uint64_t i = 0; i < size; ++i)
      sample.push_back(std::abs(values[stream.below(values.size())]));
  }
  return ranked(sample, wanted_of(sample.size(), share));
}

bool reaches(float value, float threshold) {
  return value != 0 && std::abs(value) >= threshold;
}

// The positions of the values above the threshold, and of the first ones equal to it, up to `most`
// in total.
std::vector<std::uint64_t> select(std::span<const float> values, float threshold,
                                  std::uint64_t most) {
  std::uint64_t above = 0;
  for (const float value : values) above += std::abs(value) > threshold ? 1 : 0;
  std::uint64_t equals_left = most - std::min(most, above);
  std::vector<std::uint64_t> selected;
  for (std::uint64_t i = 0; i < values.size(); ++i) {
    if (!reaches(values[i], threshold)) continue;
    if (std::abs(values[i]) == threshold) {
      if (equals_left == 0) continue;
      --equals_left;
    }
    selected.push_back(i);
  }
  return selected;
}

std::vector<std::uint64_t> largest_of_tensor(std::span<const float> values, double share,
                                             std::uint64_t seed) {
  const std::uint64_t wanted = wanted_of(values.size(), share);
  const float guess = sampled_threshold(values, share, seed);
  const auto count = static_cast<double>(
      std::count_if(values.begin(), values.end(), [guess](float v) { return reaches(v, guess); }));
  const bool off = count > kTooMany * static_cast<double>(wanted) ||
                   count < kTooFew * static_cast<double>(wanted);
  if (!off) return select(values, guess, values.size());
  std::vector<float> all = magnitudes_of(values);
  return select(values, ranked(all, wanted), wanted);
}

}  // namespace

double dgc_share(const Compression& compression, std::int64_t round) {
  if (round > compression.warmup) return compression.ratio;
  const auto steps = static_cast<std::int64_t>(kWarmUpShares.size());
  const std::int64_t step = (std::max<std::int64_t>(round, 1) - 1) * steps / compression.warmup;
  return std::max(compression.ratio, kWarmUpShares[static_cast<std::size_t>(step)]);
}

void accumulate(DgcMemory& memory, std::span<const float> change, double momentum, double decay) {
  if (memory.momentum.size() != change.size() || memory.rest.size() != change.size()) {
    throw Error(Errc::internal, "the compression's memory and the change differ in length");
  }
  const auto share = static_cast<float>(momentum), kept = static_cast<float>(decay);
  for (std::size_t i = 0; i < change.size(); ++i) {
    memory.momentum[i] = share * memory.momentum[i] + change[i];
    memory.rest[i] = kept * memory.rest[i] + memory.momentum[i];
  }
}

SparseChange largest_entries(std::span<const float> rest, std::span<const std::uint64_t> sizes,
                             double share, std::uint64_t seed, std::int64_t least) {
  if (rest.size() > std::numeric_limits<std::int32_t>::max()) {
    throw Error(Errc::internal, "the change has more entries than a 32-bit index can address");
  }
  SparseChange change;
  std::uint64_t start = 0;
  for (const std::uint64_t size : sizes) {
    if (size > rest.size() - start)
      throw Error(Errc::internal, "the tensors are longer than the change");
    if (size == 0) continue;
    const bool few = std::cmp_less(wanted_of(size, share), least);
    const double own =
        few ? std::min(1.0, static_cast<double>(least) / static_cast<double>(size)) : share;
    for (const std::uint64_t i :
         largest_of_tensor(rest.subspan(start, size), own, mix64(seed + start))) {
      change.indices.push_back(static_cast<std::int32_t>(start + i));
      change.values.push_back(rest[start + i]);
    }
    start += size;
  }
  if (start != rest.size()) throw Error(Errc::internal, "the tensors are shorter than the change");
  return change;
}

void make_ternary(SparseChange& change, std::span<const std::uint64_t> sizes) {
  std::uint64_t end = 0;
  std::size_t first = 0;
  for (const std::uint64_t size : sizes) {
    end += size;
    std::size_t last = first;
    double sum = 0;
    for (; last < change.indices.size() && std::cmp_less(change.indices[last], end); ++last)
      sum += std::abs(change.values[last]);
    const auto mean = static_cast<float>(sum / static_cast<double>(last - first));
    for (; first < last; ++first) change.values[first] = std::copysign(mean, change.values[first]);
  }
}

void mask(DgcMemory& memory, const SparseChange& sent) {
  for (std::size_t i = 0; i < sent.indices.size(); ++i) {
    const auto index = static_cast<std::size_t>(sent.indices[i]);
    memory.momentum.at(index) = 0;
    memory.rest.at(index) -= sent.values[i];
  }
}

DgcStep dgc_step(DgcMemory memory, std::span<const float> change,
                 std::span<const std::uint64_t> sizes, const Compression& compression,
                 std::int64_t round, std::uint64_t seed) {
  accumulate(memory, change, compression.momentum, compression.decay);
  SparseChange sent =
      largest_entries(memory.rest, sizes, dgc_share(compression, round), seed, compression.least);
  if (compression.ternary) make_ternary(sent, sizes);
  DgcStep step{.sent = std::move(sent), .taken = memory, .refused = {}};
  step.refused = std::move(memory);
  mask(step.taken, step.sent);
  return step;
}

}  // namespace frag::rounds
