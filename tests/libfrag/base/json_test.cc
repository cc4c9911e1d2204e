// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/json.h"

#include <catch2/catch.hpp>

#include "tests/support/support.h"

using namespace frag;
using frag::test::error_of;

TEST_CASE("an integer is returned exactly or refused") {
  const Json json =
      parse_json(R"({"a": 7, "big": 4294967296, "float": 7.0, "huge": 1e99, "minus": -1})", "it");
  CHECK(json_get<int>(json, "a", "it") == 7);
  CHECK(json_get<std::int64_t>(json, "big", "it") == 4294967296);
  CHECK(json_get<double>(json, "a", "it") == 7.0);
  CHECK_THROWS_AS(json_get<int>(json, "big", "it"), Error);
  CHECK_THROWS_AS(json_get<int>(json, "float", "it"), Error);
  CHECK_THROWS_AS(json_get<int>(json, "huge", "it"), Error);
  CHECK_THROWS_AS(json_get<std::uint64_t>(json, "minus", "it"), Error);
}

TEST_CASE("an error names the missing or mistyped key and its document") {
  const Json json = parse_json(R"({"a": "text"})", "it");
  CHECK_THROWS_WITH(json_get<int>(json, "a", "it"), Catch::Contains("it: key \"a\""));
  CHECK_THROWS_WITH(json_get<int>(json, "b", "it"), Catch::Contains("\"b\""));
  CHECK(json_get_or(json, "b", 5, "it") == 5);
}

TEST_CASE("invalid JSON is an error with its position") {
  CHECK_THROWS_WITH(parse_json("{\"a\": ", "it"), Catch::StartsWith("it: not JSON"));
  CHECK_THROWS_WITH(parse_json("[1e999]", "it"), Catch::Contains("too large"));
}

TEST_CASE("results are valid JSON whatever bytes a path has") {
  const std::string text = json_text({{"place", "in\xe9"}});
  CHECK(parse_json(text, "it") == Json{{"place", "in\ufffd"}});
}

TEST_CASE("JSON that is nested too deeply is refused, wherever the nesting is") {
  const std::string open(200'000, '['), close(200'000, ']');
  std::string objects;
  for (int i = 0; i < 200'000; ++i) objects += "{\"a\":";
  for (const std::string& deep :
       {open, open + close, "{\"a\":" + open + close + ",\"b\":1}", "[1," + open, objects,
        objects + "1" + std::string(200'000, '}')}) {
    CHECK_THAT(error_of([&] { parse_json(deep, "job"); }).what(),
               Catch::StartsWith("job: has more than 64 levels"));
    CHECK(parse_if_json(deep).is_discarded());
  }
  const std::string most = std::string(64, '[') + std::string(64, ']');
  CHECK(parse_json(most, "job").dump() == most);
}

TEST_CASE("JSON that names a key twice is refused, because readers could disagree") {
  CHECK_THAT(error_of([] { parse_json(R"({"a":1,"b":{"c":1,"c":2}})", "job"); }).what(),
             Catch::Contains("\"c\" twice"));
}
