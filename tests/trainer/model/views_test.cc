// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/views.h"

#include <algorithm>
#include <array>
#include <catch2/catch.hpp>
#include <numeric>
#include <set>

#include "libfrag/base/random.h"
#include "tests/support/support.h"
#include "trainer/prediction/input/picture.h"

using namespace frag;
using namespace frag::trainer;

namespace {

Box box_of_view(const Tiling& grid, const TileFrame& frame) {
  return {(frame.x + grid.width() * kSubpixel / 2) / kSubpixel,
          (frame.y + grid.height() * kSubpixel / 2) / kSubpixel, frame.width, frame.height};
}

Image turned_left(const Image& image) {
  Image turned(image.height(), image.width(), 1);
  for (std::int64_t y = 0; y < image.height(); ++y) {
    for (std::int64_t x = 0; x < image.width(); ++x)
      turned.row(image.width() - 1 - x)[y] = image.row(y)[x];
  }
  return turned;
}

}  // namespace

TEST_CASE("a view is a copy of its tile, rotated by its number") {
  const DecodedSource source{.whole = test::noise_image(101, 46, 1, 1), .by_region = {}};
  const Tiling grid = view_grid(101, 46, 23);
  REQUIRE(grid.tiles() == 10);
  for (std::uint64_t k = 0; k < grid.tiles(); ++k) {
    Image expected = test::crop(*source.whole, box_of_view(grid, grid.frame(grid.locate(k))));
    CHECK(FragmentRenderer::render(source, view_of_tile(grid, k, false)).packed() ==
          expected.packed());
    for (std::uint64_t turn = 0; turn < k % 4; ++turn) expected = turned_left(expected);
    CHECK(FragmentRenderer::render(source, view_of_tile(grid, k, true)).packed() ==
          expected.packed());
  }
}

TEST_CASE("views lie inside any image, and their own parts fill it") {
  SplitMix64 random(1);
  for (int draw = 0; draw < 300; ++draw) {
    const auto any = [&](std::uint64_t most) {
      return 1 + static_cast<std::int64_t>(random.below(most));
    };
    const std::int64_t width = any(400), height = any(400), tile = 15 + any(200);
    CAPTURE(width, height, tile);
    const Picture picture{.name = "",
                          .pixels = nullptr,
                          .angles = {Angle()},
                          .tiling = view_grid(width, height, tile),
                          .tiles = {}};
    const Tiling& grid = picture.tiling;
    std::int64_t area = 0;
    for (std::uint64_t k = 0; k < grid.tiles(); ++k) {
      const Box box = box_of_view(grid, grid.frame(grid.locate(k)));
      REQUIRE(
          (box.x >= 0 && box.y >= 0 && box.x + box.width <= width && box.y + box.height <= height));
      const TileFrame own = own_part(picture, grid.locate(k));
      area += own.width * own.height;
    }
    CHECK(area >= width * height * 8 / 10);
    CHECK(area <= width * height);
    if (tile <= std::min(width, height) / 2) CHECK(grid.tiles() >= 4);
  }
}

TEST_CASE("views keep to the fragments that the recipe keeps") {
  const Tiling fragments(400, 200, std::array{Angle()}, {.tile = 100, .stride = 100});
  const Tiling grid = view_grid(400, 200, 50);
  using Numbers = std::vector<std::uint64_t>;
  CHECK(tiles_within(grid, fragments, Numbers{1, 7}) == Numbers{2, 3, 10, 11, 22, 23, 30, 31});
  CHECK(tiles_within(grid, fragments, Numbers{}).size() == 32);
  CHECK(tiles_within(view_grid(400, 200, 0), fragments, Numbers{0}) == Numbers{0});
}

TEST_CASE("a selection of views reaches all rows and several columns") {
  std::vector<std::uint64_t> tiles(64);
  std::iota(tiles.begin(), tiles.end(), 0);
  std::set<std::uint64_t> rows, columns;
  for (const std::uint64_t tile : some_tiles(tiles, 8)) {
    rows.insert(tile / 8);
    columns.insert(tile % 8);
  }
  CHECK(rows.size() == 8);
  CHECK(columns.size() >= 6);
  CHECK(some_tiles(tiles, 100) == tiles);
}

TEST_CASE("a plan of views is read back, and refused if it is out of range") {
  const ViewPlan plan{.scales = {{0, 224}, {96, 84, 36, 2}, {48, 84, 6, 0, true}},
                      .least_edge = 500,
                      .most_edge = 600,
                      .per_group = true};
  Json json = to_json(plan);
  CHECK(view_plan_from_json(json, "card") == plan);
  CHECK(plan.shown() == 1);
  json["scales"][1]["most"] = 0;
  CHECK_THROWS_WITH(view_plan_from_json(json, "card"), Catch::Contains("\"most\""));
}
