// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/file_lock.h"

#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <catch2/catch.hpp>
#include <thread>
#include <utility>

#include "tests/support/support.h"

using namespace frag;
using frag::test::TempDir;

namespace fs = std::filesystem;

TEST_CASE("a lock has one holder at a time, and is free after that holder ends") {
  const TempDir dir;
  const fs::path path = dir / "lock";
  {
    std::optional<FileLock> first = FileLock::try_lock(path);
    REQUIRE(first);
    const FileLock moved = std::move(*first);
    first.reset();
    CHECK_FALSE(FileLock::try_lock(path));
  }
  CHECK(fs::exists(path));
  CHECK(FileLock::try_lock(path));
}

TEST_CASE("a thread that waits for a lock gets it after its holder") {
  const TempDir dir;
  std::optional<FileLock> first = FileLock::wait(dir / "lock");
  std::atomic<bool> released = false;
  bool in_order = false;
  std::thread second([&] {
    const FileLock lock = FileLock::wait(dir / "lock");
    in_order = released;
  });
  std::this_thread::sleep_for(std::chrono::milliseconds(20));
  released = true;
  first.reset();
  second.join();
  CHECK(in_order);
}

TEST_CASE("a lock file names the process that holds it") {
  const TempDir dir;
  const FileLock lock = FileLock::wait(dir / "lock");
  CHECK(FileLock::holder(dir / "lock").empty());
  lock.write_holder();
  lock.write_holder();
  CHECK(FileLock::holder(dir / "lock") == std::to_string(::getpid()));
}

TEST_CASE("only its holder removes a temporary lock file") {
  const TempDir dir;
  const LockOptions options{.target = LockTarget::temporary_file};
  {
    const auto first = FileLock::try_lock(dir / "lock", options);
    REQUIRE(first);
    CHECK_FALSE(FileLock::try_lock(dir / "lock", options));
    CHECK(fs::exists(dir / "lock"));
  }
  CHECK(fs::is_empty(dir.path()));
}

TEST_CASE("a temporary lock is always on the file that now has its name") {
  const TempDir dir;
  std::atomic<int> inside = 0;
  std::atomic<bool> alone = true;
  const auto work = [&] {
    for (int i = 0; i < 200; ++i) {
      const FileLock lock = FileLock::wait(dir / "lock", {.target = LockTarget::temporary_file});
      if (++inside != 1) alone = false;
      --inside;
    }
  };
  std::thread other(work);
  work();
  other.join();
  CHECK(alone);
}

TEST_CASE("an existing folder can be locked, a missing one cannot") {
  const TempDir dir;
  const LockOptions options{.target = LockTarget::folder};
  const auto first = FileLock::try_lock(dir.path(), options);
  CHECK(first);
  CHECK_FALSE(FileLock::try_lock(dir.path(), options));
  CHECK(test::error_of([&] { FileLock::wait(dir / "absent", options); }).code() == Errc::io);
}

TEST_CASE("a lock file has the requested permissions") {
  const TempDir dir;
  const FileLock lock = FileLock::wait(dir / "lock", {.mode = 0600});
  struct stat info {};
  REQUIRE(::stat((dir / "lock").c_str(), &info) == 0);
  CHECK((info.st_mode & 0777) == 0600);
}
