// SPDX-License-Identifier: Apache-2.0
#include <catch2/catch.hpp>
#include <cmath>
#include <limits>
#include <vector>

#include "libfrag/base/random.h"

// NOLINTNEXTLINE(readability-identifier-naming)
extern "C" void sgemm_(const char* turn_a, const char* turn_b, const int* m, const int* n,
                       const int* k, const float* alpha, const float* a, const int* stride_a,
                       const float* b, const int* stride_b, const float* beta, float* c,
                       const int* stride_c);

namespace {

constexpr int kStride = 300;

// Column by column, with gaps.
struct Matrix {
  std::vector<float> numbers = std::vector<float>(std::size_t{kStride} * kStride);

  explicit Matrix(std::uint64_t seed) {
    frag::SplitMix64 random(seed);
    for (float& number : numbers) number = static_cast<float>(random.uniform() - 0.5);
  }

  double at(int row, int column, char turn = 'n') const {
    return numbers.at(
        static_cast<std::size_t>(turn == 'n' ? column * kStride + row : row * kStride + column));
  }
};

}  // namespace

TEST_CASE("the matrix product follows BLAS for every transposition") {
  const char turn_a = GENERATE('n', 't'), turn_b = GENERATE('n', 'T');
  const int m = GENERATE(1, 67), n = GENERATE(1, 35), k = 259;
  const float alpha = 0.5F, beta = GENERATE(0.0F, 2.0F);
  const Matrix a(1), b(2), before(3);
  Matrix c = before;
  if (beta == 0) c.numbers.front() = std::numeric_limits<float>::quiet_NaN();  // must not be read
  sgemm_(&turn_a, &turn_b, &m, &n, &k, &alpha, a.numbers.data(), &kStride, b.numbers.data(),
         &kStride, &beta, c.numbers.data(), &kStride);
  int wrong = 0;
  for (int row = 0; row <= m; ++row) {
    for (int column = 0; column <= n; ++column) {
      double sum = 0;
      for (int i = 0; i < k; ++i) sum += a.at(row, i, turn_a) * b.at(i, column, turn_b);
      const double old = before.at(row, column);
      const double expected = row < m && column < n ? alpha * sum + beta * old : old;
      wrong += std::abs(c.at(row, column) - expected) < 1e-5 ? 0 : 1;
    }
  }
  CHECK(wrong == 0);
}
