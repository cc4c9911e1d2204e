// SPDX-License-Identifier: Apache-2.0
#include "server/mirror/tokens.h"

#include <catch2/catch.hpp>

#include "tests/support/support.h"

using namespace frag;
using frag::test::error_of;

TEST_CASE("each line is a token; comments and blank lines are ignored") {
  const test::TempDir dir;
  test::write_text(dir / "tokens", "# people\n\n alpha \r\nbeta\n#gamma\n");
  const Tokens tokens(dir / "tokens");
  for (const char* good : {"alpha", "beta"}) CHECK(tokens.allow(good));
  for (const char* bad : {"", "alph", "alphaa", "gamma", "#gamma", "# people"})
    CHECK_FALSE(tokens.allow(bad));
}

TEST_CASE("a reload revokes a token, also if the file is invalid") {
  const test::TempDir dir;
  test::write_text(dir / "tokens", "alpha\n");
  Tokens tokens(dir / "tokens");
  test::write_text(dir / "tokens", "two words\ngamma\n");
  const Error error = error_of([&] { tokens.reload(); });
  CHECK(std::string(error.what()).find("tokens:1") != std::string::npos);
  CHECK_FALSE(tokens.allow("alpha"));
  CHECK_FALSE(tokens.allow("two words"));
  CHECK(tokens.allow("gamma"));
  test::write_text(dir / "tokens", "beta\n");
  tokens.reload();
  CHECK_FALSE(tokens.allow("gamma"));
  CHECK(tokens.allow("beta"));
}

TEST_CASE("no token is valid after the reload of a file that is empty or gone") {
  const test::TempDir dir;
  test::write_text(dir / "tokens", "alpha\n");
  Tokens tokens(dir / "tokens");
  test::write_text(dir / "tokens", "");
  if (GENERATE(false, true)) std::filesystem::remove(dir / "tokens");
  error_of([&] { tokens.reload(); });
  CHECK_FALSE(tokens.allow("alpha"));
  CHECK_FALSE(tokens.allow(""));
}

TEST_CASE("a file without tokens is refused, because it would reject every request") {
  const test::TempDir dir;
  test::write_text(dir / "tokens", "# none yet\n");
  CHECK(error_of([&] { Tokens(dir / "tokens"); }).code() == Errc::bad_input);
  CHECK(error_of([&] { Tokens(dir / "nowhere"); }).code() == Errc::not_found);
}
