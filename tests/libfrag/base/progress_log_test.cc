// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/progress_log.h"

#include <fcntl.h>
#include <unistd.h>
#include <catch2/catch.hpp>

#include <thread>

#include "libfrag/base/file.h"
#include "libfrag/base/progress.h"
#include "tests/support/support.h"

using namespace frag;
using namespace std::chrono_literals;

namespace {

std::string log_of_one_step(std::chrono::milliseconds pause) {
  const test::TempDir dir;
  const int before = ::dup(STDERR_FILENO);
  const int file = ::creat((dir / "log").c_str(), 0600);
  ::dup2(file, STDERR_FILENO);
  log_progress(pause);
  {
    Progress progress("compare", 3000, "images");
    std::this_thread::sleep_for(2ms);
    progress.add(1200);
  }
  log_progress(0ms);
  ::dup2(before, STDERR_FILENO);
  ::close(before);
  ::close(file);
  return read_file(dir / "log");
}

}  // namespace

TEST_CASE("a log gets plain lines of progress, if it asks for them and the work is long") {
  CHECK_THAT(log_of_one_step(1ms), Catch::Matches("compare 1,200/3,000 images, [ -~]*/s\n"));
  CHECK(log_of_one_step(1h).empty());
  CHECK(log_of_one_step(0ms).empty());
}
