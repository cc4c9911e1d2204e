// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/output/class_outlines.h"

#include <catch2/catch.hpp>
#include <string>

using namespace frag::trainer;

namespace {

// "a", "b" are classes; "." is a cell without one.
std::vector<ClassRegion> regions_of(const std::vector<std::string>& rows) {
  std::vector<std::optional<std::uint32_t>> classes;
  for (const std::string& row : rows) {
    for (const char c : row)
      classes.push_back(c == '.' ? std::nullopt : std::optional<std::uint32_t>(c - 'a'));
  }
  return join_cells(classes, rows.front().size());
}

// "0,0 2,0 2,1 0,1"
std::string text_of(const std::vector<GridCorner>& ring) {
  std::string text;
  for (const auto& [column, row] : ring)
    text += (text.empty() ? "" : " ") + std::to_string(column) + "," + std::to_string(row);
  return text;
}

}  // namespace

TEST_CASE("neighbouring cells of a class become one outline without inner corners") {
  const std::vector<ClassRegion> regions = regions_of({"aab", "abb"});
  REQUIRE(regions.size() == 2);
  CHECK(regions[0].cells == std::vector<std::size_t>{0, 1, 3});
  CHECK(text_of(regions[0].rings.at(0)) == "2,0 2,1 1,1 1,2 0,2 0,0");
  CHECK(regions[1].class_number == 1);
  CHECK(text_of(regions[1].rings.at(0)) == "3,0 3,2 1,2 1,1 2,1 2,0");
}

TEST_CASE("a hole is a ring in the other direction") {
  const std::vector<ClassRegion> regions = regions_of({"aaa", "a.a", "aaa"});
  REQUIRE(regions.size() == 1);
  REQUIRE(regions[0].rings.size() == 2);
  CHECK(text_of(regions[0].rings[0]) == "3,0 3,3 0,3 0,0");
  CHECK(text_of(regions[0].rings[1]) == "1,1 1,2 2,2 2,1");
}

TEST_CASE("cells that touch at a corner stay apart") {
  const std::vector<ClassRegion> regions = regions_of({"ab", "ba"});
  REQUIRE(regions.size() == 4);
  for (const ClassRegion& region : regions) CHECK(region.rings.at(0).size() == 4);
}

TEST_CASE("rings touch but do not cross where a region meets itself at a corner") {
  const std::vector<ClassRegion> regions = regions_of({"aaa", "a.a", "aa."});
  REQUIRE(regions.size() == 1);
  CHECK(regions[0].rings.size() == 2);
}
