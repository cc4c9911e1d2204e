// SPDX-License-Identifier: Apache-2.0
#include "libfrag/report/on_screen.h"

#include <catch2/catch.hpp>

using namespace frag;

TEST_CASE("16-bit images are shown with full contrast") {
  Image dark(100, 2, 1, 16);
  for (std::int64_t x = 0; x < 100; ++x) {
    dark.row16(0)[x] = 2570;
    dark.row16(1)[x] = 2590;
  }
  const Image seen = on_screen(dark);
  CHECK(seen.channels() == 3);
  CHECK(int{seen.row(0)[0]} == 0);
  CHECK(int{seen.row(1)[2]} == 255);
}

TEST_CASE("8-bit images are shown as they are") {
  Image image(1, 1, 1);
  image.row(0)[0] = 20;
  CHECK(int{on_screen(image).row(0)[1]} == 20);
}
