// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/kernels/simd/winograd.h"

#include <algorithm>
#include <limits>

#include "tests/trainer/nn/kernels/simd/every_target.h"
#include "trainer/nn/kernels/simd/winograd_loops.h"

using namespace frag::vectors;
using frag::test::random_floats;
using frag::test::relative_error;

namespace {

// A convolution with random numbers, and what its definition gives.
struct Convolved {
  ConvolutionShape shape;
  std::int64_t results = shape.images * shape.result_rows() * shape.result_columns() * shape.out;
  std::vector<float> x = random_floats(shape.images * shape.rows * shape.columns * shape.given, 1);
  std::vector<float> filters = random_floats(shape.out * 9 * shape.in, 2);
  std::vector<float> of_y = random_floats(results, 3);

  // Calls term(index in x, index in filters) for one of the outputs behind a result.
  template <class Term>
  void terms_of(std::int64_t result, int choice, const Term& term) const {
    const std::int64_t out = result % shape.out, pixel = result / shape.out;
    const std::int64_t step = shape.pools ? 2 : 1, line = pixel / shape.result_columns();
    for (std::int64_t tap = 0; tap < 9; ++tap) {
      const std::int64_t row = line % shape.result_rows() * step + choice / 2 + tap / 3 - 1;
      const std::int64_t column = pixel % shape.result_columns() * step + choice % 2 + tap % 3 - 1;
      if (row < 0 || row >= shape.rows || column < 0 || column >= shape.columns) continue;
      const std::int64_t at =
          (line / shape.result_rows() * shape.rows + row) * shape.columns + column;
      for (std::int64_t in = 0; in < shape.given; ++in)
        term(at * shape.given + in, (out * 9 + tap) * shape.in + in);
    }
  }

  std::vector<double> y() const {
    std::vector<double> largest(results, -std::numeric_limits<double>::infinity());
    for (std::int64_t i = 0; i < results; ++i) {
      for (int choice = 0; choice < (shape.pools ? 4 : 1); ++choice) {
        double sum = 0;
        terms_of(i, choice, [&](auto a, auto b) { sum += double{x[a]} * filters[b]; });
        largest[i] = std::max(largest[i], sum);
      }
    }
    return largest;
  }

  void check(const std::vector<double>& wanted, int tile, const Threads& threads) const {
    constexpr double kMostError = 3e-5;
    std::vector<float> found(results), of_x(x.size(), 7), of_filters(filters.size(), 7);
    std::vector<std::uint8_t> chosen(results);
    convolve(shape, tile, {x.data(), filters.data(), found.data(), chosen.data()}, threads);
    CHECK(relative_error(found, wanted) < kMostError);

    Backward all{x.data(),      filters.data(), of_y.data(),
                 chosen.data(), of_x.data(),    of_filters.data()};
    convolution_gradients(shape, tile, all, threads);
    std::vector<double> chosen_y(results), wanted_x(x.size()), wanted_filters(filters.size());
    for (std::int64_t i = 0; i < results; ++i) {
      terms_of(i, chosen[i], [&](auto a, auto b) {
        chosen_y[i] += double{x[a]} * filters[b];
        wanted_x[a] += double{of_y[i]} * filters[b];
        wanted_filters[b] += double{of_y[i]} * x[a];
      });
    }
    CHECK(relative_error(found, chosen_y) < kMostError);
    CHECK(relative_error(of_x, wanted_x) < kMostError);
    CHECK(relative_error(of_filters, wanted_filters) < kMostError);

    std::vector<float> only_x(x.size()), only_filters(filters.size());
    all.of_x = only_x.data();
    all.of_filters = nullptr;
    convolution_gradients(shape, tile, all, threads);
    all.of_x = nullptr;
    all.of_filters = only_filters.data();
    convolution_gradients(shape, tile, all, threads);
    CHECK((only_x == of_x && only_filters == of_filters));
  }
};

}  // namespace

TEST_CASE("every tile gives the convolution of the definition, and its gradients") {
  // Odd edges, a single pixel, several blocks of images, and channels that fill no vector.
  const Convolved plain{GENERATE(ConvolutionShape{3, 9, 16, 16, 16, 16, false},
                                 ConvolutionShape{3, 15, 7, 16, 32, 5, true},
                                 ConvolutionShape{53, 1, 1, 16, 16, 16, false})};
  const std::vector<double> wanted = plain.y();
  frag::test::with_every_target([&] {
    for (int tile = kSmallestTile; tile <= kLargestTile; ++tile) {
      INFO("tile " << tile << ", rows " << plain.shape.rows);
      plain.check(wanted, tile, {});
    }
  });
}

TEST_CASE("wide convolutions are right on one thread and on two") {
  const Convolved plain{{3, 4, 5, 144, 176, 136, GENERATE(false, true)}};
  const std::vector<double> wanted = plain.y();
  frag::test::with_every_target([&] { plain.check(wanted, 3, {}); });
  plain.check(wanted, 2, frag::test::two_threads());
}

TEST_CASE("fixed filters give the convolution with its bias, shortcut and ReLU") {
  // Odd edges, a single pixel, and several runs of tiles.
  const Convolved plain{GENERATE(ConvolutionShape{1, 9, 14, 32, 16, 32, false},
                                 ConvolutionShape{1, 1, 1, 16, 48, 16, false},
                                 ConvolutionShape{1, 43, 70, 16, 16, 16, false})};
  const bool is_residual = GENERATE(false, true);
  const std::vector<float> bias = random_floats(plain.shape.out, 4);
  std::vector<double> wanted = plain.y();
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    wanted[i] += bias[i % bias.size()];
    if (is_residual) wanted[i] = std::max(0.0, wanted[i] + plain.of_y[i]);
  }
  frag::test::with_every_target([&] {
    const FixedFilters filters(plain.shape.in, plain.shape.out, plain.filters.data(), bias.data(),
                               is_residual);
    const auto applied = [&](const Threads& threads) {
      std::vector<float> y = plain.of_y;
      filters.apply({plain.shape.rows, plain.shape.columns, plain.x.data(), y.data(), is_residual},
                    threads);
      return y;
    };
    const std::vector<float> found = applied({});
    CHECK(relative_error(found, wanted) < 3e-5);
    CHECK((applied(frag::test::two_threads()) == found));
  });
}

TEST_CASE("a pool does not hide a number that is not finite") {
  Convolved plain{{1, 4, 4, 16, 16, 16, true}};
  plain.x.back() = std::numeric_limits<float>::quiet_NaN();
  std::vector<float> y(plain.results);
  std::vector<std::uint8_t> chosen(plain.results);
  convolve(plain.shape, 2, {plain.x.data(), plain.filters.data(), y.data(), chosen.data()}, {});
  CHECK(std::isnan(y.back()));
}

TEST_CASE("tiles are chosen if they save work, and fit the maps") {
  CHECK(fastest_tile({250, 7, 7, 256, 256, 256, false}) == 7);
  CHECK(fastest_tile({250, 7, 7, 256, 256, 256, true}) == 6);
  CHECK(fastest_tile({250, 32, 32, 16, 64, 3, false}) == 0);
  CHECK(fastest_tile({1, 2, 2, 512, 512, 512, false}) == 0);
  CHECK(fastest_tile({250, 1, 1, 64, 64, 64, true}) == 0);
}
