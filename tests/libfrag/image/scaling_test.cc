// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/scaling.h"

#include <catch2/catch.hpp>
#include <opencv2/core.hpp>

#include "libfrag/image/mat.h"
#include "libfrag/image/resize.h"
#include "tests/support/support.h"

using namespace frag;

namespace {

Image scaled_region(const Image& source, std::int64_t width, std::int64_t height, const Box& box,
                    bool in_blocks) {
  const auto read = [&](const Box& part) { return test::crop(source, part); };
  return AreaScaling{source.width(), source.height(), width, height}.region(box, read, in_blocks);
}

}  // namespace

TEST_CASE("scaling gives OpenCV's area means and bilinear enlargements") {
  const auto [width, height] = GENERATE(table<std::int64_t, std::int64_t>(
      {{50, 35}, {37, 26}, {99, 69}, {101, 71}, {230, 161}, {1, 1}}));
  const Image source = GENERATE(true, false) ? test::noise_image(100, 70, 3, 1)
                                             : test::noise_image(100, 70, 1, 1, 16);
  const Image found = scaled_region(source, width, height, {0, 0, width, height}, false);
  const Image expected = resize_area(source, width, height);
  CHECK(cv::norm(as_mat(found), as_mat(expected), cv::NORM_INF) <= (source.bits() == 8 ? 1 : 2));
}

TEST_CASE("a scaled region equals that part of the whole, also across blocks") {
  const bool wide = GENERATE(true, false);
  const Image source = wide ? test::noise_image(17'000, 9, 3, 2) : test::noise_image(9, 2100, 3, 2);
  const std::int64_t width = source.width() * 4 / 9, height = source.height() * 4 / 9;
  const Image whole = scaled_region(source, width, height, {0, 0, width, height}, false);
  const Box box{1, 2, width - 2, height - 2};
  CHECK(scaled_region(source, width, height, box, true).packed() ==
        test::crop(whole, box).packed());
}
