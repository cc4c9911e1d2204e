// SPDX-License-Identifier: Apache-2.0
#include "libfrag/cli/complete.h"

#include <catch2/catch.hpp>

#include "libfrag/cli/command.h"

using namespace frag::cli;

namespace {

// What a shell offers after these words of a small program.
std::string offered(const std::vector<std::string>& words) {
  int size = 1;
  std::string colour = "red";
  bool force = false;
  Command program("paint", "Paint things.", "paint wall");
  Command& wall = program.command("wall", "Paint a wall", "paint wall --size 2");
  wall.option("--size", size, "Size in metres; at least 1");
  wall.option("--colour", colour, "Colour of the wall").choices({"red", "green"});
  wall.flag("--force", force, "Paint again");
  program.command("window", "Paint a window", "paint window");
  return completions(program.spec(), words);
}

}  // namespace

TEST_CASE("completions: commands come first, with their summaries") {
  CHECK(offered({""}) ==
        "wall\tPaint a wall\nwindow\tPaint a window\nhelp\tShow the options of a command\n");
  CHECK(offered({"wi"}) == "window\tPaint a window\n");
  CHECK(offered({"help", "wa"}) == "wall\tPaint a wall\n");
}

TEST_CASE("completions: after a dash come the options of the command") {
  CHECK(offered({"wall", "--s"}) == "--size\tSize in metres\n");
  CHECK(offered({"wall", "--size", "2", "--f"}) == "--force\tPaint again\n");
}

TEST_CASE("completions: an option offers its choices, or files") {
  CHECK(offered({"wall", "--colour", "g"}) == "green\t\n");
  CHECK(offered({"wall", "--size", ""}).empty());
  CHECK(offered({"wall", ""}).empty());
}
