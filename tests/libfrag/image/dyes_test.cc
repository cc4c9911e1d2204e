// SPDX-License-Identifier: Apache-2.0
#include <catch2/catch.hpp>
#include <vector>

#include "libfrag/image/convert.h"
#include "libfrag/image/encode.h"
#include "libfrag/image/render.h"
#include "libfrag/image/resize.h"
#include "tests/support/support.h"

using namespace frag;

TEST_CASE("each dye is rendered and resized like a grey image") {
  const int channels = GENERATE(3, 4, 5, 16), bits = GENERATE(8, 16);
  std::vector<Image> dyes;
  for (int i = 0; i < channels; ++i)
    dyes.push_back(test::noise_image(150, 120, 1, static_cast<std::uint64_t>(i), bits));
  const Image all = join_channels(dyes);
  const std::vector<Angle> angles{make_angle(0), make_angle(90'000), make_angle(33'000),
                                  make_angle(10)};
  const Tiling tiling(150, 120, angles, {.tile = 70, .stride = 40, .anchor = Anchor::spread});
  for (std::uint64_t number = 0; number < tiling.tiles(); ++number) {
    const TileAddress tile = tiling.locate(number);
    const auto shown = [&](const Image& source) {
      return render_tile(source, angles[tile.angle], tiling.frame(tile));
    };
    const Image fragment = shown(all);
    for (const int i : {0, channels - 1})
      CHECK(channel_of(fragment, i).packed() == shown(dyes[static_cast<std::size_t>(i)]).packed());
  }
  CHECK(channel_of(resize_area(all, 41, 33), channels - 1).packed() ==
        resize_area(dyes.back(), 41, 33).packed());
}

TEST_CASE("formats with three channels say how to choose them") {
  const Image dyes(8, 8, 5);
  CHECK_THAT(test::error_of([&] { encode_png(dyes); }).what(), Catch::Contains("--channels"));
  CHECK_THAT(test::error_of([&] { encode_jpeg(dyes); }).what(), Catch::Contains("format raw"));
}
