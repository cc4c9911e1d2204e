// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/child_process.h"

#include <catch2/catch.hpp>
#include <chrono>
#include <memory>
#include <thread>

#include "libfrag/base/error.h"
#include "tests/support/support.h"

using namespace frag;

namespace {

int wait_for(ChildProcess& child) {
  while (!child.status()) std::this_thread::sleep_for(std::chrono::milliseconds(5));
  return *child.status();
}

}  // namespace

TEST_CASE("a program in the background says how it ended and what it printed") {
  const test::TempDir dir;
  ChildProcess child({"sh", "-c", "pwd; echo failed >&2; exit 3"}, dir.path(), dir / "log");
  CHECK(wait_for(child) == 3);
  CHECK(child.output() == dir.path().string() + "\nfailed\n");
}

TEST_CASE("a program in the background can be stopped, and its words are not read by a shell") {
  const test::TempDir dir;
  ChildProcess child({"sleep", "100"}, dir.path(), dir / "log");
  CHECK(!child.status());
  child.stop();
  CHECK(child.status() == 128 + 15);
  ChildProcess echo({"echo", "$HOME; ls"}, dir.path(), dir / "log");
  CHECK(wait_for(echo) == 0);
  CHECK(echo.output() == "$HOME; ls\n");
}

TEST_CASE("a program in the background can end with the thread that started it") {
  const test::TempDir dir;
  std::unique_ptr<ChildProcess> child;
  std::thread([&] {
    const std::vector<std::string> command = {"sh", "-c", "echo started; exec sleep 100"};
    child = std::make_unique<ChildProcess>(ending_with_this_thread(command), dir.path(), dir / "l");
    while (child->output().empty()) std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }).join();
  CHECK(wait_for(*child) == 128 + 15);
}

TEST_CASE("a program that does not exist is named") {
  const test::TempDir dir;
  const Error error = test::error_of(
      [&] { const ChildProcess child({"/nowhere/program"}, dir.path(), dir / "log"); });
  CHECK(std::string(error.what()).find("/nowhere/program") != std::string::npos);
}
