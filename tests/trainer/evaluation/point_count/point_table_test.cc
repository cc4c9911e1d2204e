// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/point_count/point_table.h"

#include <catch2/catch.hpp>

#include "tests/support/support.h"

using namespace frag;
using namespace frag::trainer;

namespace {

PointRecord four_points() {
  return {{"Matrix", "=pore"},
          1,
          1,
          {0.5, 0.5},
          {{"=a.png", 1, 2, 0}, {"a", 3, 4, 1}, {"a", 5, 6, 0}, {"a", 7, 8, 0}}};
}

std::string refusal_of_points(const std::string& rows) {
  return test::error_of(
             [&] { read_point_table("point,x,y,class\n" + rows, "p.csv", four_points()); })
      .what();
}

}  // namespace

TEST_CASE("a table of points may be sorted and saved by a spreadsheet", "[point_table]") {
  const NamedPoints named = read_point_table(
      "\xEF\xBB\xBF"
      "Class;Point;X;Y\r\n'=PORE;3,0;5;6\r\n;4;7;8\r\n other ;1;1;2\r\n",
      "p.csv", four_points());
  REQUIRE(named.points.size() == 3);
  CHECK(named.classes.back() == "other");
  CHECK(named.points[0].named == 2U);
  CHECK(!named.points[1].named);
  CHECK(named.points[1].predicted == 1);
  CHECK(named.points[2].named == 1U);
  CHECK(named.notes.size() >= 2);
  CHECK_THAT(point_table(four_points()), Catch::Contains("1,'=a.png,1,2,\n"));
}

TEST_CASE("a wrong row of points is refused with its line", "[point_table]") {
  CHECK_THAT(refusal_of_points("1,1,2,Matirx\n"),
             Catch::Contains("p.csv:2") && Catch::Contains("did you mean Matrix"));
  CHECK_THAT(refusal_of_points("1,9,2,Matrix\n"), Catch::Contains("was not drawn"));
  CHECK_THAT(refusal_of_points("5,1,2,Matrix\n"), Catch::Contains("was not drawn"));
  CHECK_THAT(refusal_of_points("1,1,2,Matrix\n1,1,2,other\n"), Catch::Contains("twice"));
  CHECK_THAT(refusal_of_points("1,1,2,?\n"), Catch::Contains("no point has a class"));
}
