// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/products.h"

#include <hwy/targets.h>
#include <catch2/catch.hpp>

#include <numeric>
#include <vector>

#include "libfrag/base/random.h"

using namespace frag;

namespace {

void check_block_products(const std::vector<std::int16_t>& samples) {
  constexpr int kColumns = 5;
  constexpr int kRows = 3;
  constexpr int kFirst = 37;
  std::vector<std::int32_t> found(std::size_t{kColumns} * kRows);
  block_products(samples.data(), &samples[kFirst], kColumns, kRows, found.data());
  for (int place = 0; place < kColumns * kRows; ++place) {
    const int corner = kFirst + place / kColumns * kProductStride + place % kColumns;
    int sum = 0;
    for (int i = 0; i < kProductEdge * kProductEdge; ++i) {
      const int at = i / kProductEdge * kProductStride + i % kProductEdge;
      sum += samples[at] * samples[corner + at];
    }
    CHECK(found[place] == sum);
  }
}

void check_outline_products(const std::vector<std::int16_t>& samples) {
  constexpr std::size_t kSamples = std::size_t{kProductEdge} * kProductEdge;
  const std::vector<std::int8_t> one(samples.begin(), samples.begin() + kSamples);
  const auto found = outline_products(one.data(), samples.data());
  for (std::size_t k = 0; k < found.size(); ++k)
    CHECK(found[k] == std::inner_product(one.begin(), one.end(), &samples[k * kSamples], 0));
}

void check_near_hashes() {
  const std::vector<std::uint64_t> hashes{0, 0b111, ~std::uint64_t{0}};
  std::vector<std::uint8_t> near(hashes.size(), 0xff);
  mark_near_hashes({0, 1, 0b11, 0b111, 0b1111, 0b11111, 0b111111, ~std::uint64_t{1}}, hashes, 2,
                   near.data());
  CHECK(near == std::vector<std::uint8_t>{0b0000'0111, 0b0011'1110, 0b1000'0000});
}

}  // namespace

TEST_CASE("every instruction set gives the products of plain loops") {
  SplitMix64 random(1);
  std::vector<std::int16_t> samples(std::size_t{kProductStride} * kProductStride);
  for (std::int16_t& sample : samples)
    sample = static_cast<std::int16_t>(static_cast<int>(random.below(255)) - 127);
  for (const std::int64_t target : hwy::SupportedAndGeneratedTargets()) {
    INFO(hwy::TargetName(target));
    hwy::SetSupportedTargetsForTest(target);
    hwy::GetChosenTarget().Update(hwy::SupportedTargets());
    check_block_products(samples);
    check_outline_products(samples);
    check_near_hashes();
  }
  hwy::SetSupportedTargetsForTest(0);
  hwy::GetChosenTarget().Update(hwy::SupportedTargets());
}
