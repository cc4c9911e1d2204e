// SPDX-License-Identifier: Apache-2.0
#include "libfrag/weights/few_bits.h"

#include <catch2/catch.hpp>
#include <cmath>
#include <limits>
#include <numbers>

#include "libfrag/base/digest.h"
#include "libfrag/base/random.h"

namespace frag::rounds {
namespace {

std::string blocks_of(const std::vector<float>& numbers, int bits) {
  std::string blocks(bytes_in_bits(numbers.size(), bits), 'x');
  round_to_bits(numbers, bits, blocks.data());
  return blocks;
}

std::vector<float> rounded(std::vector<float> numbers, int bits) {
  read_bits(blocks_of(numbers, bits).data(), bits, numbers);
  return numbers;
}

}  // namespace

TEST_CASE("a block has the bytes that the manual defines") {
  // The root mean square is 2, and the mean size 1.5. As bfloat16, 2 is 0x4000 and 3 is 0x4040.
  const std::vector<float> numbers{-3, 3, -1, 1, 2, 0};
  CHECK(hex_of(blocks_of(numbers, 2)) ==
        "0040"
        "9c0b" +
            std::string(28, '0'));
  CHECK(rounded(numbers, 2) == std::vector<float>{-3, 3, -1, 1, 3, 1});
  const std::vector<float> signs{-3, 1, 0, -2};
  CHECK(hex_of(blocks_of(signs, 1)) ==
        "4040"
        "06" +
            std::string(14, '0'));
  CHECK(rounded(signs, 1) == std::vector<float>{-1.5, 1.5, 1.5, -1.5});
}

TEST_CASE("rounding leaves the error of Max's quantizers, whatever the size of the numbers") {
  const double size = GENERATE(1e-20, 1e-6, 1.0, 1e20);
  SplitMix64 random(1);
  std::vector<float> numbers(64 * 1000 + 17);
  for (float& number : numbers) {
    const double radius = std::sqrt(-2 * std::log(1 - random.uniform()));
    number = static_cast<float>(size * radius * std::cos(2 * std::numbers::pi * random.uniform()));
  }
  for (const auto& [bits, published] : {std::pair(1, 0.363), std::pair(2, 0.119)}) {
    const std::vector<float> values = rounded(numbers, bits);
    double error = 0;
    for (std::size_t i = 0; i < numbers.size(); ++i)
      error += std::pow((double{values[i]} - numbers[i]) / size, 2);
    CHECK(std::abs(error / static_cast<double>(numbers.size()) - published) < 0.012);
  }
}

TEST_CASE("zeros stay zeros, and a number that is not finite spoils only its own block") {
  const int bits = GENERATE(1, 2);
  std::vector<float> numbers(3 * kNumbersOfBlock);
  numbers[0] = 1e-38F;
  numbers[70] = GENERATE(std::numeric_limits<float>::infinity(), std::nanf(""));
  const std::vector<float> values = rounded(numbers, bits);
  for (std::size_t i = 0; i < values.size(); ++i)
    CHECK((i / kNumbersOfBlock == 1 ? !std::isfinite(values[i]) : values[i] == 0));
}

}  // namespace frag::rounds
