// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/ground.h"

#include <catch2/catch.hpp>

#include "libfrag/dataset/fragment_shape.h"
#include "tests/support/support.h"

namespace frag {
namespace {

constexpr int kGroundLevel = 200;

// A dark bar of 20 x 4 pixels in the middle.
Image bar_on_ground(std::int64_t width, std::int64_t height) {
  Image image(width, height, 1, 8);
  for (std::int64_t y = 0; y < height; ++y) {
    for (std::int64_t x = 0; x < width; ++x) {
      const bool is_bar = std::abs(2 * x + 1 - width) < 20 && std::abs(2 * y + 1 - height) < 4;
      image.row(y)[x] = is_bar ? 0 : kGroundLevel;
    }
  }
  return image;
}

double darkness_of(const Image& image) {
  double sum = 0;
  for (std::int64_t y = 0; y < image.height(); ++y) {
    for (std::int64_t x = 0; x < image.width(); ++x) sum += kGroundLevel - image.row(y)[x];
  }
  return sum;
}

}  // namespace

TEST_CASE("padding keeps an object's shape, and continues its ground") {
  CHECK(padded_to_square(bar_on_ground(30, 10)).packed() == bar_on_ground(30, 30).packed());
  CHECK(padded_to_square(bar_on_ground(22, 30)).packed() == bar_on_ground(30, 30).packed());
  const auto deep = [](const Image& image) { return in_samples(image, {.bits = 16}); };
  CHECK(padded_to_square(deep(bar_on_ground(30, 10))).packed() ==
        deep(bar_on_ground(30, 30)).packed());
}

TEST_CASE("a rotated object keeps its area, and the ground fills the corners") {
  const Image image = bar_on_ground(30, 30);
  CHECK(turned_on_ground(image, make_angle(0)).packed() == image.packed());
  const Image turned = turned_on_ground(image, make_angle(GENERATE(30'000, 45'000, 90'000)));
  CHECK(turned.packed() != image.packed());
  CHECK(darkness_of(turned) == Approx(darkness_of(image)).epsilon(0.02));
  CHECK(turned.row(0)[0] == kGroundLevel);
}

TEST_CASE("an object that touches the edge is not drawn out into the corners") {
  const Image image = bar_on_ground(20, 20);
  CHECK(darkness_of(turned_on_ground(image, make_angle(45'000))) ==
        Approx(darkness_of(image)).epsilon(0.03));
}

TEST_CASE("a texture has no plain ground") {
  CHECK(has_plain_ground(bar_on_ground(30, 10)));
  CHECK_FALSE(has_plain_ground(test::noise_image(30, 30, 3, 1)));
}

}  // namespace frag
