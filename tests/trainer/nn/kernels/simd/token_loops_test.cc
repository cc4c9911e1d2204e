// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/kernels/simd/token_loops.h"

#include <algorithm>
#include <limits>
#include <numbers>
#include <numeric>

#include "tests/trainer/nn/kernels/simd/every_target.h"

using namespace frag;
using namespace frag::vectors;

TEST_CASE("the norm of a token is right although its mean is large") {
  const auto weight = test::random_floats(48, 1), bias = test::random_floats(48, 2);
  std::vector<float> row = test::random_floats(48, 3), found(48);
  for (float& number : row) number += 100;
  const double mean = std::accumulate(row.begin(), row.end(), 0.0) / 48;
  double variance = 0;
  for (const float number : row) variance += (number - mean) * (number - mean) / 48;
  std::vector<double> wanted(48);
  for (int i = 0; i < 48; ++i)
    wanted[i] = (row[i] - mean) / std::sqrt(variance + 0.25) * weight[i] + bias[i];
  test::with_every_target([&] {
    normalise_row(row.data(), 48, weight.data(), bias.data(), 0.25F, found.data());
    CHECK(test::relative_error(found, wanted) < 5e-5);
  });
}

TEST_CASE("softmax takes large scores and gives the filling no share") {
  std::vector<float> row = test::random_floats(37, 1);
  for (float& score : row) score = 300 + 4 * score;
  row.resize(48, -std::numeric_limits<float>::infinity());
  std::vector<double> wanted(row.begin(), row.end());
  for (double& share : wanted) share = std::exp(share);
  const double sum = std::accumulate(wanted.begin(), wanted.end(), 0.0);
  for (double& share : wanted) share /= sum;
  test::with_every_target([&] {
    std::vector<float> found = row;
    softmax_row(found.data(), 48);
    CHECK(test::relative_error(found, wanted) < 1e-6);
  });
}

TEST_CASE("GELU of a row follows the error function") {
  std::vector<float> row = test::random_floats(64, 1);
  for (float& number : row) number *= 5;
  std::vector<double> wanted(row.begin(), row.end());
  for (double& z : wanted) z *= std::erfc(-z / std::numbers::sqrt2) / 2;
  test::with_every_target([&] {
    std::vector<float> found = row;
    gelu_row(found.data(), 64);
    CHECK(test::relative_error(found, wanted) < 1e-6);
  });
}

// Rounded without the Hadamard matrix, this token would lose 0.2 of its other channels.
TEST_CASE("products in 8 bits survive one large channel") {
  constexpr std::int64_t kIn = 384, kOut = 64;
  std::vector<float> token = test::random_floats(kIn, 1), room(kIn), steps(kOut), sums(kOut);
  token[7] = 50;
  const auto bias = test::random_floats(kOut, 2), added = test::random_floats(kOut, 3);
  test::with_every_target([&] {
    std::vector<std::uint8_t> bytes(kIn);
    std::vector<std::int8_t> whole(kIn);
    std::vector<double> wanted(kOut);
    const float step = quantise_token(token.data(), kIn, room.data(), bytes.data());
    for (std::int64_t out = 0; out < kOut; ++out) {
      std::vector<float> weights = test::random_floats(kIn, 4 + out);
      weights[7] = 0;
      wanted[out] = std::inner_product(token.begin(), token.end(), weights.begin(), 0.0) +
                    bias[out] + added[out];
      steps[out] = quantise_weights(weights.data(), kIn, room.data(), whole.data());
      sums[out] = 0;
      for (std::int64_t i = 0; i < kIn; ++i)
        sums[out] += static_cast<float>((bytes[i] - kZeroByte) * whole[i]);
    }
    scale_sums(sums.data(), kOut, step, steps.data(), bias.data(), added.data());
    CHECK(test::relative_error(sums, wanted) < 0.08);
  });
}

TEST_CASE("rounded weights are the same on every processor, and their pairs fit 16 bits") {
  const std::int64_t width = GENERATE(16, 96, 1536);
  std::vector<float> row = test::random_floats(width, 1), room(width);
  row[0] = GENERATE(0.0F, 1000.0F, -1000.0F);  // a large one makes all weights of its part equal
  std::vector<std::int8_t> whole(width), first;
  test::with_every_target([&] {
    quantise_weights(row.data(), width, room.data(), whole.data());
    if (first.empty()) first = whole;
    CHECK(whole == first);
  });
  int largest = 0;
  for (std::int64_t i = 0; i < width; i += 2)
    largest = std::max(largest, std::abs(whole[i] + whole[i + 1]));
  CHECK(255 * largest <= std::numeric_limits<std::int16_t>::max());
}

TEST_CASE("a token of zeros is rounded to zeros") {
  std::vector<float> row(16), room(16);
  std::vector<std::uint8_t> bytes(16);
  CHECK(std::isfinite(quantise_token(row.data(), 16, room.data(), bytes.data())));
  CHECK(std::ranges::count(bytes, kZeroByte) == 16);
}
