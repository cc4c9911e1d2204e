// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/pyramid.h"

#include <catch2/catch.hpp>
#include <cstdlib>

#include "libfrag/image/formats/read.h"
#include "tests/support/support.h"

using namespace frag;

namespace {

// Red grows to the right, green downwards.
Image slope(const Box& box) {
  Image part(box.width, box.height, 3);
  for (std::int64_t y = 0; y < box.height; ++y) {
    for (std::int64_t x = 0; x < box.width; ++x) {
      part.row(y)[3 * x] = static_cast<std::uint8_t>((box.x + x) / 8);
      part.row(y)[3 * x + 1] = static_cast<std::uint8_t>((box.y + y) / 8);
    }
  }
  return part;
}

}  // namespace

TEST_CASE("an OME-TIFF has levels, and the pixels that it was given") {
  const test::TempDir dir;
  write_ome_tiff(dir / "map.ome.tif", "cells <1>", 1500, 1100, 0.25, slope);
  const ImageFile file = ImageFile::from_path(dir / "map.ome.tif");
  const PageInfo info = file.info(0);
  CHECK(info.levels.size() == 3);
  CHECK(info.micrometres_per_pixel == 0.25);
  CHECK((info.width == 1500 && info.height == 1100));
  const Image pixels = file.read_region(0, {}, {1200, 800, 8, 8});
  const Image expected = slope({1200, 800, 8, 8});
  for (int i = 0; i < 24; ++i) CHECK(std::abs(pixels.row(4)[i] - expected.row(4)[i]) <= 3);
}

TEST_CASE("an OME-TIFF whose pixels cannot be read is not written") {
  const test::TempDir dir;
  const Error error = test::error_of([&] {
    write_ome_tiff(dir / "map.ome.tif", "cells", 600, 600, 0,
                   [](const Box&) -> Image { throw Error(Errc::bad_input, "damaged tile"); });
  });
  CHECK(error.what() == std::string("damaged tile"));
  CHECK(std::filesystem::is_empty(dir / ""));
}
