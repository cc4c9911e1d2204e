// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/pixels/pixel_familiarity.h"

#include <catch2/catch.hpp>
#include <cmath>

using namespace frag;
using namespace frag::trainer;

TEST_CASE("a block is described whole, and without the cells of each class", "[familiarity]") {
  constexpr std::int64_t kEdge = 16;
  const Box known{0, 0, kEdge + 3, kEdge + 2}, box{3, 2, kEdge, kEdge};
  std::vector<float> planes;  // the column, and the row
  for (const bool is_row : {false, true}) {
    for (std::int64_t i = 0; i < known.width * known.height; ++i)
      planes.push_back(static_cast<float>(is_row ? i / known.width : i % known.width));
  }
  Image classes(kEdge, kEdge, 1);
  for (std::int64_t y = 0; y < kEdge; ++y) std::fill_n(classes.row(y), 4, 1);
  const auto blocks = describe_blocks(2, planes, known, box, known, kEdge, &classes);
  REQUIRE(blocks.size() == 1);
  const auto check_columns = [](const BlockPart& part, int first, int count) {
    const auto deviation_of = [](int numbers) { return std::sqrt((numbers * numbers - 1) / 12.0); };
    const std::vector<double> expected{first + (count - 1) / 2.0, deviation_of(count), 9.5,
                                       deviation_of(kEdge)};
    CHECK(part.cells == 4 * count);
    for (std::size_t i = 0; i < expected.size(); ++i)
      CHECK(std::abs(part.row.at(i) - expected[i]) < 1e-5);
  };
  check_columns(blocks[0].whole, 3, 16);
  check_columns(blocks[0].without.at(0), 3, 4);
  check_columns(blocks[0].without.at(1), 7, 12);
}
