// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/state_directory.h"

#include <catch2/catch.hpp>

#include "libfrag/base/error.h"
#include "tests/libfrag/rounds/weights.h"

namespace frag::aggregator {

using rounds::testing::TempDir;

TEST_CASE("a state directory is created, and used by only one process") {
  const TempDir dir;
  const StateDirectory first(dir / "a/b");
  try {
    const StateDirectory second(dir / "a/b");
    FAIL("opened twice");
  } catch (const Error& error) {
    CHECK(error.code() == Errc::refused);
    CHECK_THAT(error.what(), Catch::Matchers::Contains("in use by another fragagg"));
  }
}

TEST_CASE("a state directory is unlocked after use") {
  const TempDir dir;
  { const StateDirectory first(dir.path()); }
  CHECK_NOTHROW(StateDirectory(dir.path()));
}

TEST_CASE("unfinished uploads are removed at a restart") {
  const TempDir dir;
  std::filesystem::path upload;
  {
    StateDirectory first(dir.path());
    upload = first.incoming();
    write_file_atomic(upload, "half");
  }
  const StateDirectory second(dir.path());
  CHECK_FALSE(std::filesystem::exists(upload));
}

TEST_CASE("every upload has a different name") {
  const TempDir dir;
  StateDirectory state(dir.path());
  CHECK(state.incoming() != state.incoming());
}

TEST_CASE("only its owner can enter a state directory, and its key stays the same") {
  const TempDir dir;
  std::filesystem::create_directory(dir / "a");
  std::string key;
  {
    const StateDirectory first(dir / "a");
    CHECK(std::filesystem::status(dir / "a").permissions() == std::filesystem::perms::owner_all);
    key = first.key();
    CHECK(key.size() == 64);
  }
  CHECK(StateDirectory(dir / "a").key() == key);
}

}  // namespace frag::aggregator
