// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/kernels/simd/enlarging.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cstdint>
#include <vector>

#include "tests/trainer/nn/kernels/simd/every_target.h"

using namespace frag::vectors;

TEST_CASE("maps are enlarged as by bilinear interpolation, with its gradient") {
  const EnlargingShape shape =
      GENERATE(EnlargingShape{2, 3, 5, 19, 3}, EnlargingShape{3, 1, 1, 32, 16});
  const auto [images, rows, columns, channels, more] = shape;
  const std::int64_t places = 4 * images * rows * columns, all = channels + more;
  const std::vector<float> x = frag::test::random_floats(places / 4 * channels, 1),
                           beside = frag::test::random_floats(places * more, 2),
                           of_y = frag::test::random_floats(places * all, 3);
  // A place takes three quarters from the small one that it lies in, and one from the next.
  const auto source = [](std::int64_t at, int is_next, std::int64_t size) {
    return std::clamp<std::int64_t>(at / 2 + is_next * (2 * (at % 2) - 1), 0, size - 1);
  };
  std::vector<double> y(of_y.size()), of_x(x.size());
  for (std::int64_t i = 0; i < places * all; ++i) {
    const std::int64_t place = i / all, map = i % all, line = place / (2 * columns);
    if (map >= channels) y[i] = beside[place * more + map - channels];
    for (int corner = 0; corner < 4 && map < channels; ++corner) {
      const std::int64_t row =
          line / (2 * rows) * rows + source(line % (2 * rows), corner / 2, rows);
      const std::int64_t at =
          (row * columns + source(place % (2 * columns), corner % 2, columns)) * channels + map;
      const double weight = (corner / 2 == 0 ? 0.75 : 0.25) * (corner % 2 == 0 ? 0.75 : 0.25);
      y[i] += weight * x[at];
      of_x[at] += weight * of_y[i];
    }
  }
  frag::test::with_every_target([&] {
    std::vector<float> found(y.size(), 7), gradient(x.size(), 7);
    enlarge(shape, x.data(), beside.data(), found.data(), frag::test::two_threads());
    enlarging_gradient(shape, of_y.data(), gradient.data(), frag::test::two_threads());
    CHECK(frag::test::relative_error(found, y) < 1e-6);
    CHECK(frag::test::relative_error(gradient, of_x) < 1e-6);
  });
}
