// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/file.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <csignal>
#include <fstream>
#include <thread>

#include "tests/support/support.h"

using namespace frag;
using frag::test::error_of;
using frag::test::TempDir;

TEST_CASE("an atomic write replaces the whole file") {
  const TempDir dir;
  write_file_atomic(dir / "a", "old");
  write_file_atomic(dir / "a", "new and longer");
  CHECK(read_file(dir / "a") == "new and longer");
}

TEST_CASE("an atomic file without commit() leaves nothing behind") {
  const TempDir dir;
  { AtomicFile(dir / "a").write("half"); }
  CHECK(std::filesystem::is_empty(dir.path()));
}

TEST_CASE("a second writer of an atomic file is refused, and spoils nothing") {
  const TempDir dir;
  write_file_atomic(dir / "a.part", "left by a killed program");
  AtomicFile first(dir / "a");
  first.write_at(0, "first");
  CHECK(test::error_of([&] { write_file_atomic(dir / "a", "second"); }).code() == Errc::refused);
  first.commit();
  CHECK(read_file(dir / "a") == "first");
  write_file_atomic(dir / "a", "second");
  CHECK(read_file(dir / "a") == "second");
}

TEST_CASE("write_at() assembles a file from blocks in any order and from any thread") {
  const TempDir dir;
  AtomicFile file(dir / "a");
  file.write("he");
  file.resize(11);
  std::thread([&] { file.write_at(6, "world"); }).join();
  file.write_at(2, "llo ");
  CHECK(file.size() == 11);
  file.commit();
  CHECK(read_file(dir / "a") == "hello world");
}

TEST_CASE("a write to a full disk is an io error that names the file and leaves nothing behind") {
  const TempDir dir;
  // A limit on file sizes imitates a full disk without root.
  std::signal(SIGXFSZ, SIG_IGN);
  rlimit before{};
  getrlimit(RLIMIT_FSIZE, &before);
  const rlimit small{1 << 16, before.rlim_max};
  setrlimit(RLIMIT_FSIZE, &small);
  const Error error = error_of([&] { write_file_atomic(dir / "big", std::string(1 << 20, 'x')); });
  setrlimit(RLIMIT_FSIZE, &before);
  CHECK(error.code() == Errc::io);
  CHECK(std::string(error.what()).find("big") != std::string::npos);
  CHECK(std::filesystem::is_empty(dir.path()));
}

TEST_CASE("without permission to write, the error names the folder") {
  const TempDir dir;
  std::filesystem::permissions(dir.path(), std::filesystem::perms{0555});
  const test::Unprivileged user;
  for (const Error& error : {error_of([&] { write_file_atomic(dir / "a", "x"); }),
                             error_of([&] { make_folders(dir / "a.part" / "store"); })}) {
    CHECK(error.code() == Errc::io);
    CHECK(error.what() ==
          "cannot write in " + dir.path().string() + ": Permission denied; choose another folder");
  }
}

TEST_CASE("a pipe is written in place and stays a pipe") {
  const TempDir dir;
  REQUIRE(::mkfifo((dir / "pipe").c_str(), 0600) == 0);
  std::string got;
  std::thread reader([&] { std::getline(std::ifstream(dir / "pipe"), got); });
  write_file_atomic(dir / "pipe", "through\n");
  reader.join();
  CHECK(got == "through");
  CHECK(std::filesystem::is_fifo(dir / "pipe"));
}

TEST_CASE("a regular file behind /dev/stdout or /dev/fd is written in place and the link is kept") {
  const TempDir dir;
  const int fd = ::open((dir / "redirected").c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  REQUIRE(fd >= 0);
  const std::string link = "/proc/self/fd/" + std::to_string(fd);
  write_file_atomic(link, "table");
  CHECK(std::filesystem::is_symlink(link));
  ::close(fd);
  CHECK(read_file(dir / "redirected") == "table");
}

TEST_CASE("reading past the end of a file is an error, not a short read") {
  const TempDir dir;
  write_file_atomic(dir / "a", "12345");
  const FileReader reader(dir / "a");
  CHECK(reader.read(1, 4) == "2345");
  CHECK(error_of([&] { reader.read(2, 4); }).code() == Errc::bad_input);
}

TEST_CASE("the first bytes of a file are all of a shorter one") {
  const TempDir dir;
  write_file_atomic(dir / "a", "12345");
  CHECK(FileReader(dir / "a").first(2) == "12");
  CHECK(FileReader(dir / "a").first(9) == "12345");
}

TEST_CASE("missing and unreadable files are different errors") {
  const TempDir dir;
  CHECK(error_of([&] { read_file(dir / "missing"); }).code() == Errc::not_found);
  CHECK(error_of([&] { read_file(dir.path()); }).code() == Errc::bad_input);
}

TEST_CASE("a file larger than the limit is refused before it is read") {
  const TempDir dir;
  write_file_atomic(dir / "a", "12345");
  CHECK(error_of([&] { read_file(dir / "a", 4); }).code() == Errc::bad_input);
}
