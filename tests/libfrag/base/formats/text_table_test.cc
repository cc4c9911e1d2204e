// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/formats/text_table.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/base/formats/widest_line.h"

using namespace frag::trainer;
using frag::testing::widest_line;

namespace {

std::string class_name(int number) {
  return "ciliated-respiratory-epithelium-stage-" + std::to_string(number);
}

}  // namespace

TEST_CASE("columns are as wide as their characters, not their bytes") {
  TextTable table({"a", "b"});
  table.add({"\xc3\xa9t\xc3\xa9", "1"});  // "été"
  CHECK(table.text() == "a    b\n\xc3\xa9t\xc3\xa9  1\n");
}

TEST_CASE("a long text loses its middle, by whole characters") {
  CHECK(elided("cryogel", 7) == "cryogel");
  CHECK(elided("cryogel", 6) == "cry\u2026el");
  CHECK(elided("cryogel", 1) == "\u2026");
  CHECK(elided("\xc3\xa9\xc3\xa9\xc3\xa9\xc3\xa9", 3) == "\xc3\xa9\u2026\xc3\xa9");
}

TEST_CASE("a table that fits is printed in full") {
  TextTable table({"", std::string(40, 'h'), "n"});
  table.add({std::string(32, 'x'), "1", "2"});
  CHECK(table.text().find("\u2026") == std::string::npos);
  CHECK(widest_line(table.text()) == 77);
}

TEST_CASE("a heading is shortened only as far as necessary") {
  TextTable table({"", std::string(60, 'h')});
  table.add({std::string(24, 'x'), "1"});
  CHECK(widest_line(table.text()) == 80);
}

TEST_CASE("long names in the first column are shortened before columns are split") {
  TextTable table({"class", "precision", "recall", "fragments"});
  table.add({std::string(90, 'x'), "1.000", "0.500", "12"});
  CHECK(widest_line(table.text()) == 80);
  CHECK(table.text().find("\n\n") == std::string::npos);
}

TEST_CASE("a table of 12 long class names fits 80 columns and keeps every number") {
  std::vector<std::string> header{"fragments: true \\ predicted"};
  for (int c = 0; c < 12; ++c) header.push_back(class_name(c));
  TextTable table(header);
  for (int r = 0; r < 12; ++r) {
    std::vector<std::string> row{class_name(r)};
    for (int c = 0; c < 12; ++c) row.push_back(std::to_string(1000 + 12 * r + c));
    table.add(row);
  }
  const std::string text = table.text();
  CHECK(widest_line(text) <= 80);
  CHECK(text.find("\n\nfragments: true \\ predicted") != std::string::npos);
  for (int number = 1000; number < 1144; ++number) {
    CHECK(text.find(" " + std::to_string(number)) != std::string::npos);
  }
}

TEST_CASE("a cell wider than a line is shortened, too") {
  TextTable table({"rank", "places"});
  table.add({"1", std::string(200, 'x')});
  CHECK(widest_line(table.text()) <= 80);
}

TEST_CASE("a table of one column has one block") {
  TextTable table({"name"});
  table.add({"x"});
  CHECK(table.text() == "name\nx\n");
}
