// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/dgc.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cmath>

#include "libfrag/base/random.h"

using namespace frag::rounds;

namespace {

std::vector<float> drawn(std::size_t count, std::uint64_t seed) {
  frag::SplitMix64 stream(seed);
  std::vector<float> numbers(count);
  for (float& number : numbers) {
    const double x = 2 * stream.uniform() - 1;
    number = static_cast<float>(x * x * x);
  }
  return numbers;
}

DgcMemory zeros(std::size_t count) {
  return {.momentum = std::vector<float>(count), .rest = std::vector<float>(count)};
}

}  // namespace

TEST_CASE("dgc: the warm-up uses the published fractions in equal steps, down to the ratio") {
  const auto share = [](std::int64_t warmup, double ratio, std::int64_t round) {
    return dgc_share({.wire = Wire::dgc, .ratio = ratio, .warmup = warmup}, round);
  };
  std::vector<double> shares;
  for (std::int64_t round = 1; round <= 10; ++round) shares.push_back(share(8, 0.001, round));
  CHECK(shares ==
        std::vector<double>{0.25, 0.25, 0.063, 0.063, 0.015, 0.015, 0.004, 0.004, 0.001, 0.001});
  CHECK(share(0, 0.001, 1) == 0.001);
  CHECK(share(4, 0.1, 2) == 0.1);
  CHECK(share(4, 0.1, 1) == 0.25);
  CHECK(share(2, 0.001, 2) == 0.015);
}

TEST_CASE("dgc: momentum correction and factor masking match steps worked by hand") {
  DgcMemory memory = zeros(2);
  const std::vector<float> change{1, 4};
  accumulate(memory, change, 0.5);
  CHECK(memory == DgcMemory{.momentum = {1, 4}, .rest = {1, 4}});
  const SparseChange sent = largest_entries(memory.rest, std::vector<std::uint64_t>{2}, 0.5, 0);
  CHECK(sent.indices == std::vector<std::int32_t>{1});
  CHECK(sent.values == std::vector<float>{4});
  mask(memory, sent);
  CHECK(memory == DgcMemory{.momentum = {1, 0}, .rest = {1, 0}});
  accumulate(memory, change, 0.5);
  CHECK(memory == DgcMemory{.momentum = {1.5, 4}, .rest = {2.5, 4}});
}

TEST_CASE("dgc: after a refused change, the memory still has what was sent") {
  const Compression compression{.wire = Wire::dgc, .ratio = 0.5, .momentum = 0.5, .warmup = 0};
  const std::vector<float> change{1, 4};
  const DgcStep step = dgc_step(zeros(2), change, std::vector<std::uint64_t>{2}, compression, 1, 0);
  CHECK(step.sent.values == std::vector<float>{4});
  CHECK(step.taken == DgcMemory{.momentum = {1, 0}, .rest = {1, 0}});
  CHECK(step.refused == DgcMemory{.momentum = {1, 4}, .rest = {1, 4}});
}

TEST_CASE("dgc: a ternary change keeps what its mean magnitudes leave out") {
  const Compression compression{
      .wire = Wire::dgc, .ratio = 1, .momentum = 0, .warmup = 0, .ternary = true};
  const std::vector<float> change{1, -3, 8};
  const DgcStep step =
      dgc_step(zeros(3), change, std::vector<std::uint64_t>{2, 1}, compression, 1, 0);
  CHECK(step.sent.values == std::vector<float>{2, -2, 8});
  CHECK(step.taken.rest == std::vector<float>{-1, -1, 0});
  CHECK(step.refused.rest == change);
}

TEST_CASE("dgc: with ratio 1, everything except zeros is sent") {
  DgcMemory memory = zeros(300);
  accumulate(memory, drawn(300, 1), 0.9);
  const std::vector<float> rest = memory.rest;
  const SparseChange sent = largest_entries(rest, std::vector<std::uint64_t>{100, 200}, 1.0, 3);
  CHECK(sent.values == rest);
  mask(memory, sent);
  CHECK(memory == zeros(300));
}

TEST_CASE("dgc: about the wanted number of largest entries is sent for every tensor") {
  const std::vector<float> rest = drawn(60'000, 2);
  const std::vector<std::uint64_t> sizes{50'000, 9'999, 1};
  for (const double share : {0.25, 0.015, 0.001}) {
    const SparseChange sent = largest_entries(rest, sizes, share, 5);
    REQUIRE(std::is_sorted(sent.indices.begin(), sent.indices.end(), std::less_equal<>()));
    std::uint64_t start = 0;
    for (const std::uint64_t size : sizes) {
      std::vector<float> magnitudes;
      float smallest = 2;
      std::uint64_t count = 0;
      for (std::size_t j = 0; j < sent.indices.size(); ++j) {
        const auto index = static_cast<std::uint64_t>(sent.indices[j]);
        if (index < start || index >= start + size) continue;
        CHECK(sent.values[j] == rest[index]);
        smallest = std::min(smallest, std::abs(sent.values[j]));
        ++count;
      }
      const double wanted = std::max(1.0, std::round(share * static_cast<double>(size)));
      CHECK(static_cast<double>(count) <= 1.3 * wanted);
      CHECK(static_cast<double>(count) >= 0.8 * wanted);
      std::uint64_t as_large = 0;
      for (std::uint64_t i = start; i < start + size; ++i)
        as_large += std::abs(rest[i]) >= smallest ? 1 : 0;
      CHECK(as_large == count);
      start += size;
    }
  }
}

TEST_CASE("dgc: the exact threshold is used if the sample misses the large entries") {
  std::vector<float> rest(200'000, 1e-6f);
  for (std::size_t i = 0; i < 200; ++i) rest[i * 997] = 1.0f + static_cast<float>(i);
  const SparseChange sent =
      largest_entries(rest, std::vector<std::uint64_t>{rest.size()}, 0.001, 1);
  CHECK(sent.values.size() == 200);
  CHECK(*std::min_element(sent.values.begin(), sent.values.end()) == 1.0f);
}

TEST_CASE("dgc: among equal entries, the first ones are sent, and zeros never") {
  const std::vector<float> equals(5000, -2.0f);
  const SparseChange sent = largest_entries(equals, std::vector<std::uint64_t>{5000}, 0.01, 1);
  REQUIRE(sent.indices.size() == 50);
  CHECK(sent.indices.back() == 49);
  const std::vector<float> nothing(5000);
  CHECK(largest_entries(nothing, std::vector<std::uint64_t>{5000}, 0.01, 1).indices.empty());
}

TEST_CASE("dgc: what was not sent decays before the next change is added") {
  const Compression compression{
      .wire = Wire::dgc, .ratio = 0.5, .momentum = 0, .warmup = 0, .decay = 0.5};
  const DgcStep step = dgc_step({.momentum = {0, 0}, .rest = {2, 8}}, std::vector<float>{1, 1},
                                std::vector<std::uint64_t>{2}, compression, 1, 0);
  CHECK(step.sent.values == std::vector<float>{5});
  CHECK(step.taken.rest == std::vector<float>{2, 0});
  CHECK(step.refused.rest == std::vector<float>{2, 5});
}

TEST_CASE("dgc: small tensors send the least number of entries, or all that they have") {
  const std::vector<std::uint64_t> sizes{10, 100, 1000};
  const SparseChange sent = largest_entries(drawn(1110, 1), sizes, 0.05, 0, 20);
  const auto below = [&](int end) {
    return std::ranges::count_if(sent.indices, [end](int index) { return index < end; });
  };
  CHECK(below(10) == 10);
  CHECK(below(110) == 10 + 20);
  CHECK(below(1110) == 10 + 20 + 50);
}

TEST_CASE("dgc: a job that neither decays nor has a least number is written as before") {
  Compression compression{.wire = Wire::dgc};
  CHECK(to_json(compression).dump() == R"({"wire":"dgc","ratio":0.001,"momentum":0.5,"warmup":4})");
  compression.decay = 0.9;
  compression.least = 7;
  CHECK(compression_from_json(to_json(compression), "job") == compression);
}
