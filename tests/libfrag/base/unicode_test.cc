// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/unicode.h"

#include <catch2/catch.hpp>

using namespace frag;

TEST_CASE("composed and decomposed accents have one normal form") {
  const std::string composed = "J\u00e4ger", decomposed = "Ja\u0308ger";
  REQUIRE(composed != decomposed);
  CHECK(normal_form(decomposed) == composed);
  CHECK(normal_form(composed) == composed);
  CHECK(normal_form("") == "");
}

TEST_CASE("names that differ only by letter case are equal without case") {
  CHECK(without_case("J\u00c4GER 1") == without_case("ja\u0308ger 1"));
  CHECK(without_case("a") != without_case("b"));
}

TEST_CASE("bytes that are not UTF-8 stay as they are") {
  CHECK(normal_form("a\xff") == "a\xff");
  CHECK(without_case("A\xff") == "A\xff");
}

TEST_CASE("bytes that are not UTF-8 can be shown, and names stay different") {
  CHECK(printable("J\u00e4ger 1") == "J\u00e4ger 1");
  CHECK(printable("a/J\xe4ger\xff") == "a/J\\xE4ger\\xFF");
  CHECK(printable("\xc3") == "\\xC3");                    // the first half of a character
  CHECK(printable("\xed\xa0\x80") == "\\xED\\xA0\\x80");  // half of a pair of UTF-16
  CHECK_FALSE(is_utf8("a\xe4"));
}

TEST_CASE("a name that a file cannot contain is refused with that file") {
  require_utf8("J\u00e4ger", "dataset.json");
  CHECK_THROWS_WITH(require_utf8("J\xe4ger", "dataset.json"),
                    Catch::StartsWith("J\\xE4ger: ") && Catch::Contains("dataset.json"));
}

TEST_CASE("untrusted text becomes one short line") {
  CHECK(one_line("Mäuse", 300) == "Mäuse");
  CHECK(one_line("a\nb\x1b[2J\x7f\xc2\x9b!", 300) == "a b [2J  !");
  CHECK(one_line("0123456789", 10) == "0123456789");
  CHECK(one_line("0123456789a", 10) == "0123456...");
  CHECK(one_line("012345\xc3\xa4\xc3\xa4\xc3\xa4", 10) == "012345...");
}

TEST_CASE("untrusted text of several lines cannot control a terminal") {
  CHECK(printable("a\tb\n\x1b[2J") == "a\tb\n\\u001b[2J");
  CHECK(printable("\u202egpj.exe") == "\\u202egpj.exe");
}

TEST_CASE("the beginning of a character at the end of a block is found") {
  CHECK(unfinished_character("ab") == 0);
  CHECK(unfinished_character("a\xc3") == 1);
  CHECK(unfinished_character("a\xe2\x82") == 2);
  CHECK(unfinished_character("a\xe2\x82\xac") == 0);
}
