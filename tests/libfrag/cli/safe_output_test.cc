// SPDX-License-Identifier: Apache-2.0
#include "libfrag/cli/safe_output.h"

#include <fcntl.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <functional>
#include <iostream>

#include "libfrag/base/file.h"
#include "tests/support/support.h"

using namespace frag;

namespace {

// Runs `work` with standard output going to the file.
void with_output(const std::string& file, const std::function<void()>& work) {
  std::cout.flush();
  std::fflush(stdout);
  const int kept = ::dup(STDOUT_FILENO);
  const int fd = ::open(file.c_str(), O_WRONLY | O_CREAT, 0600);
  ::dup2(fd, STDOUT_FILENO);
  ::close(fd);
  work();
  ::dup2(kept, STDOUT_FILENO);
  ::close(kept);
}

}  // namespace

TEST_CASE("text that would control a terminal is escaped, in both kinds of streams") {
  const test::TempDir dir;
  with_output((dir / "out").string(), [] {
    cli::SafeOutput output;
    std::printf("a\033[2J\xc2");
    std::fflush(stdout);  // within a character
    std::printf("\xb5 ");
    std::cout << "\xc2\x9b"
                 "1m \xe2\x80\xae\tend\n";
    output.flush();
  });
  CHECK(read_file(dir / "out") == "a\\u001b[2J\xc2\xb5 \\u009b1m \\u202e\tend\n");
}

TEST_CASE("output that cannot be written is an error, even if the program ignores it") {
  Errc code = Errc::internal;
  with_output("/dev/full", [&] {
    cli::SafeOutput output;
    std::puts("lost");
    code = test::error_of([&] { output.flush(); }).code();
  });
  CHECK(code == Errc::io);
}
