// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/formats/toml.h"

#include <catch2/catch.hpp>

#include "tests/support/support.h"

using namespace frag;
using frag::test::error_of;

TEST_CASE("a table keeps the order and positions of its file") {
  const TomlValue file = parse_toml("b = 1\n[a]\n  z = \"t\"\n  c = [1.5, -2, true]\n", "f.toml");
  REQUIRE(file.is_table());
  REQUIRE(file.table.size() == 2);
  CHECK(file.table[0].key == "b");
  CHECK(file.table[0].value.scalar.is_number_unsigned());
  const TomlEntry* table = file.find("a");
  REQUIRE(table != nullptr);
  CHECK(table->value.table[0].key == "z");
  CHECK(table->value.table[1].place.by_line() == "f.toml:4");
  CHECK(table->value.table[1].value.place.by_column() == "f.toml:4:7");
  CHECK(to_json(table->value) == Json{{"z", "t"}, {"c", {1.5, -2, true}}});
  CHECK(file.find("z") == nullptr);
}

TEST_CASE("invalid TOML is an error with its line") {
  const Error error = error_of([] { parse_toml("a = 1\nb = \n", "f.toml"); });
  CHECK(error.code() == Errc::bad_input);
  CHECK_THAT(error.what(), Catch::StartsWith("f.toml:2: "));
}

TEST_CASE("dates are parsed but refused as JSON") {
  const TomlValue file = parse_toml("day = 2024-05-04\n", "f.toml");
  CHECK(file.find("day")->value.kind == TomlValue::Kind::time);
  CHECK(error_of([&] { to_json(file); }).code() == Errc::usage);
}

TEST_CASE("an unknown key suggests the nearest key or lists all") {
  CHECK(unknown_key("prot", {"host", "port"}) == "unknown key \"prot\"; did you mean port?");
  CHECK(unknown_key("colour", {"host", "port"}) ==
        "unknown key \"colour\"; the keys are host, port");
}

TEST_CASE("deep nesting is refused with its line, in values and in keys") {
  std::string key = "a";
  for (int i = 0; i < 200000; ++i) key += i % 2 == 0 ? ".a" : ". 'a.b'";
  const std::string lists = std::string(100, '[') + std::string(100, ']');
  for (const std::string& deep : {key + " = 1", "[" + key + "]", "b = {" + key + " = 1}"}) {
    CHECK_THAT(error_of([&] { parse_toml("x = 1\n" + deep, "f.toml"); }).what(),
               Catch::StartsWith("f.toml:2: a key has more than 17 parts"));
  }
  CHECK_THAT(error_of([&] { parse_toml("x = " + lists, "f.toml"); }).what(),
             Catch::StartsWith("f.toml:1: more than 64 levels"));
}

TEST_CASE("dots in strings, comments and lists of numbers are not parts of a key") {
  const std::string dots(100, '.');
  std::string text =
      "a = '" + dots + "' # " + dots + "\nb = \"\"\"\n\"" + dots + "\\\"\"\"\"\nc = [";
  for (int i = 0; i < 100; ++i) text += "1.5, ";
  CHECK(parse_toml(text + "]\n", "f.toml").table.size() == 3);
}
