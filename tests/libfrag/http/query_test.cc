// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/query.h"

#include <catch2/catch.hpp>

#include "tests/support/support.h"

using namespace frag::http;
using frag::test::error_of;

TEST_CASE("names and values are decoded, and a name occurs once") {
  const auto params = parse_query("a=1%2B2+3&b=&%63=%C3%A4&&d");
  CHECK(params == std::map<std::string, std::string>{
                      {"a", "1+2 3"}, {"b", ""}, {"c", "\xC3\xA4"}, {"d", ""}});
  CHECK(parse_query("").empty());
  CHECK_THAT(error_of([] { parse_query("count=5&split=a&c%6funt=6"); }).what(),
             Catch::Contains("count twice"));
}

TEST_CASE("a plus is a space in a query and a plus in a path") {
  CHECK(query_decode("a+b") == "a b");
  CHECK(path_decode("/a+b%20c") == "/a+b c");
}

TEST_CASE("bad percent-encoding and a zero byte in a path are refused") {
  for (const char* text : {"%", "%4", "%zz", "%4g", "a%"})
    CHECK(error_of([text] { query_decode(text); }).code() == frag::Errc::bad_input);
  CHECK(error_of([] { path_decode("/files/dataset.json%00.txt"); }).code() ==
        frag::Errc::bad_input);
}
