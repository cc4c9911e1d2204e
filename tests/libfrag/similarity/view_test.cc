// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/view.h"

#include <catch2/catch.hpp>
#include <numeric>
#include <string>

#include "libfrag/base/random.h"
#include "libfrag/similarity/outline.h"
#include "tests/support/support.h"

using namespace frag;

namespace {

// Applies a symmetry pixel by pixel, as defined in view.h.
Image turned(const Image& image, int symmetry) {
  const bool transposed = (symmetry & 4) != 0;
  const std::int64_t width = transposed ? image.height() : image.width();
  const std::int64_t height = transposed ? image.width() : image.height();
  Image out(width, height, 1);
  for (std::int64_t y = 0; y < height; ++y) {
    for (std::int64_t x = 0; x < width; ++x) {
      const std::int64_t from_x = (symmetry & 1) != 0 ? width - 1 - x : x;
      const std::int64_t from_y = (symmetry & 2) != 0 ? height - 1 - y : y;
      out.row(y)[x] = transposed ? image.row(from_x)[from_y] : image.row(from_y)[from_x];
    }
  }
  return out;
}

}  // namespace

TEST_CASE("the view and the outline of a turned image are the turned ones") {
  const Image image = test::noise_image(256, 128, 1, 1);
  const std::vector<std::int32_t> means = area_means(image);
  for (int symmetry = 0; symmetry < kSymmetries; ++symmetry) {
    INFO(name_of_symmetry(symmetry));
    const std::vector<std::int32_t> others = area_means(turned(image, symmetry));
    CHECK(view_of(others).detail == turn(view_of(means), symmetry).detail);
    CHECK(view_of(others).contrast == turn(view_of(means), symmetry).contrast);
    CHECK(likeness(outline_of(others), turn(outline_of(means), symmetry)) >= 999);
  }
}

TEST_CASE("the names of symmetries match what they do") {
  Image corner(64, 64, 1);
  corner.row(0)[0] = 255;
  CHECK(turned(corner, 6).row(63)[0] == 255);  // counter-clockwise: to the bottom-left
  CHECK(std::string(name_of_symmetry(6)) == "turned by 90 degrees");
  CHECK(turned(corner, 5).row(0)[63] == 255);
  CHECK(std::string(name_of_symmetry(5)) == "turned by 270 degrees");
  CHECK(turned(corner, 1).row(0)[63] == 255);
  CHECK(std::string(name_of_symmetry(1)) == "mirrored");
}

TEST_CASE("the means of areas are exact for any size and depth") {
  Image image(3, 200, 1);
  Image deep(3, 200, 1, 16);
  for (std::int64_t y = 0; y < 200; ++y) {
    std::fill_n(image.row(y), 3, std::uint8_t{77});
    std::fill_n(deep.row16(y), 3, std::uint16_t{77 * 256});
  }
  CHECK(area_means(image) == std::vector<std::int32_t>(kMeans * kMeans, 77 * 256));
  CHECK(area_means(deep) == area_means(image));
}

TEST_CASE("an image without detail is even") {
  Image gradient(256, 256, 1);
  for (std::int64_t y = 0; y < 256; ++y) std::iota(gradient.row(y), gradient.row(y) + 256, 0);
  CHECK(view_of(area_means(gradient)).even);
  CHECK(view_of(area_means(Image(20, 10, 1))).even);
  CHECK_FALSE(view_of(area_means(test::noise_image(99, 70, 1, 1))).even);
}

TEST_CASE("a view is equal on every machine") {
  // The noise uses integers only, so that only the view could differ.
  const std::vector<std::int32_t> means = area_means(test::noise_image(150, 130, 3, 11));
  std::uint64_t digest = outline_of(means).hash;
  for (const std::int8_t sample : view_of(means).detail)
    digest = mix64(digest + static_cast<std::uint8_t>(sample));
  CHECK(digest == 0x2ca32b49f2c87acdULL);
}
