// SPDX-License-Identifier: Apache-2.0
//
// The matrices of Winograd's convolution F(m x m, 3 x 3) (Lavin and Gray, "Fast algorithms for
// convolutional neural networks", 2016). For a tile d of (m + 2)^2 inputs and a filter g, the m^2
// outputs are
//
//   A ((G g G') * (B d B')) A'
//
// with * between single elements. The matrices evaluate and interpolate polynomials at m + 1 points
// and at infinity.
#pragma once

#include <array>
#include <cstddef>

namespace frag::vectors {

// Interpolation points with low rounding error (Barabasz et al. 2020); for M = 7, from a search.
template <std::size_t M>
inline constexpr std::array<double, 8> kPoints =
    M < 7 ? std::array{0.0, 1.0, -1.0, 0.5, -2.0, -0.5, 2.0, 0.0}
          : std::array{1.0, -1.0, 2.0, -2.0, 0.25, -0.25, 0.75, -0.75};

template <std::size_t Rows, std::size_t Columns>
using Matrix = std::array<std::array<double, Columns>, Rows>;

template <std::size_t Rows, std::size_t Columns>
constexpr Matrix<Columns, Rows> transposed(const Matrix<Rows, Columns>& matrix) {
  Matrix<Columns, Rows> turned{};
  for (std::size_t row = 0; row < Rows; ++row) {
    for (std::size_t column = 0; column < Columns; ++column)
      turned[column][row] = matrix[row][column];
  }
  return turned;
}

// The Vandermonde matrix: row i evaluates a polynomial at point i, and the last row at infinity.
template <std::size_t M, std::size_t Coefficients>
constexpr Matrix<M + 2, Coefficients> evaluation() {
  Matrix<M + 2, Coefficients> powers{};
  for (std::size_t i = 0; i <= M; ++i) {
    powers[i][0] = 1;
    for (std::size_t k = 1; k < Coefficients; ++k) powers[i][k] = powers[i][k - 1] * kPoints<M>[i];
  }
  powers[M + 1][Coefficients - 1] = 1;
  return powers;
}

template <std::size_t M>
constexpr Matrix<M, M + 2> matrix_a() {
  return transposed(evaluation<M, M>());
}

// The input transform B: row i has the coefficients of the product of (x - p) for p not point i.
template <std::size_t M>
constexpr Matrix<M + 2, M + 2> matrix_b() {
  Matrix<M + 2, M + 2> products{};
  for (std::size_t i = 0; i < M + 2; ++i) {
    products[i][0] = 1;
    for (std::size_t other = 0; other <= M; ++other) {
      if (other == i) continue;
      for (std::size_t k = M + 1; k > 0; --k)
        products[i][k] = products[i][k - 1] - kPoints<M>[other] * products[i][k];
      products[i][0] *= -kPoints<M>[other];
    }
  }
  return products;
}

template <std::size_t M>
constexpr Matrix<M + 2, 3> matrix_g() {
  Matrix<M + 2, 3> scaled = evaluation<M, 3>();
  for (std::size_t i = 0; i <= M; ++i) {
    for (std::size_t other = 0; other <= M; ++other) {
      if (other == i) continue;
      for (double& number : scaled[i]) number /= kPoints<M>[i] - kPoints<M>[other];
    }
  }
  return scaled;
}

}  // namespace frag::vectors
