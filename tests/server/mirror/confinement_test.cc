// SPDX-License-Identifier: Apache-2.0
#include "server/confinement.h"

#include <sys/wait.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <fstream>

#include "tests/support/support.h"

TEST_CASE("a confined process is not root, and opens other files only without Landlock") {
  const frag::test::TempDir own, other;
  frag::test::write_text(other / "key", "secret");
  for (const std::filesystem::path& path : {own.path(), other.path(), other / "key"})
    permissions(path, std::filesystem::perms::all);
  const pid_t child = ::fork();
  if (child == 0) {
    const bool is_confined = frag::confine_to(own.path());
    if (::geteuid() == 0) ::_exit(1);
    if (!std::ofstream(own / "new")) ::_exit(2);
    if (std::ifstream(other / "key").is_open() == is_confined) ::_exit(3);
    ::_exit(std::ofstream(other / "new").is_open() == is_confined ? 4 : 0);
  }
  int status = -1;
  ::waitpid(child, &status, 0);
  CHECK(status == 0);
}
