// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/text.h"

#include <catch2/catch.hpp>

#include "libfrag/base/csv_cell.h"
#include "libfrag/base/error.h"

using namespace frag;

TEST_CASE("trimmed() removes blanks at both ends only") {
  CHECK(trimmed(" \ta b\r\n") == "a b");
  CHECK(trimmed("a") == "a");
  CHECK(trimmed(" \t\r\n").empty());
  CHECK(trimmed("").empty());
}

TEST_CASE("counts are grouped in thousands") {
  CHECK(format_count(0) == "0");
  CHECK(format_count(999) == "999");
  CHECK(format_count(4559688) == "4,559,688");
}

TEST_CASE("byte counts use binary units") {
  CHECK(format_bytes(1023) == "1023 B");
  CHECK(format_bytes(1536) == "1.5 KiB");
  CHECK(format_bytes(UINT64_MAX) == "16.0 EiB");
}

TEST_CASE("durations are formatted for people") {
  CHECK(format_seconds(3.25) == "3.2 s");
  CHECK(format_seconds(75) == "1 min 15 s");
  CHECK(format_seconds(7500) == "2 h 5 min");
}

TEST_CASE("a size is WIDTHxHEIGHT and nothing else") {
  CHECK(parse_size("2272x1704") == std::pair<std::int64_t, std::int64_t>(2272, 1704));
  for (const char* wrong : {"", "2272", "0x5", "-1x5", "2272x1704x3", "a x b", "2272 x1704"}) {
    INFO(wrong);
    CHECK_THROWS_AS(parse_size(wrong), Error);
  }
}

TEST_CASE("a typo finds the intended name and an unrelated word finds nothing") {
  const std::vector<std::string> names = {"gray", "rgb", "keep", "--tile", "cut"};
  const std::vector<std::pair<const char*, const char*>> meant = {{"grey", "gray"},
                                                                  {"--tiel", "--tile"},
                                                                  {"--tiles", "--tile"},
                                                                  {"ct", "cut"},
                                                                  {"kep", "keep"}};
  for (const auto& [text, name] : meant) CHECK(nearest(text, names) == std::string(name));
  for (const char* other : {"cmyk", "", "--folds", "brg"}) {
    INFO(other);
    CHECK_FALSE(nearest(other, names));
  }
  CHECK(is_none_of("grey", {"gray", "rgb"}) ==
        "\"grey\" is not one of gray, rgb; did you mean gray?");
  CHECK(is_none_of("mauve", {"gray", "rgb"}) == "\"mauve\" is not one of gray, rgb");
}

TEST_CASE("extensions are lower-case and counts use singular or plural") {
  CHECK(lower_extension("A.B/image.JPG") == ".jpg");
  CHECK(lower_extension("A.B/image").empty());
  CHECK(count_of(1, "source") == "1 source");
  CHECK(count_of(1200, "source") == "1,200 sources");
}

TEST_CASE("an integer is parsed only from the whole text") {
  CHECK(parse_integer("42") == 42);
  CHECK_FALSE(parse_integer("42 "));
  CHECK_FALSE(parse_integer(""));
  CHECK(parse_number("0.5") == 0.5);
  CHECK_FALSE(parse_number("inf"));
}

TEST_CASE("no cell of a table for people is a formula, and readers get the text back") {
  for (const char* text : {"=1+1", "+x", "-x", "@x", "'=x", "''=x"}) {
    CHECK(csv_cell(text) == "'" + std::string(text));
    CHECK(plain_cell(csv_cell(text)) == text);
  }
  for (const char* text : {"", "a=b", "-1.5", "-inf", "1e-5", "it's"}) {
    CHECK(csv_cell(text) == text);
    CHECK(plain_cell(text) == text);
  }
}
