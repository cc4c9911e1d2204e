// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/options.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/rounds/weights.h"
#include "tests/server/aggregator/refusals.h"
#include "tests/support/source_file.h"

namespace frag::aggregator {

using rounds::testing::TempDir;
using testing::errc_of;

namespace {

Options merged(const std::vector<std::string>& arguments) {
  Options options;
  cli::Command program("fragagg", "", "");
  add_options(program, options);
  program.parse(arguments);
  require_state(options);
  return options;
}

}  // namespace

TEST_CASE("keys of the file are option names, and command-line options override them") {
  const TempDir dir;
  const std::string file = (dir / "fragagg.toml").string();
  write_file_atomic(file,
                    "state = \"rounds\"\nport = 9000\nuploads = 5\ntrust-proxy = [\"10.0.0.1\"]\n");
  const Options options = merged({"--config", file, "--port", "0"});
  CHECK(options.state == "rounds");
  CHECK(options.listen.port == 0);
  CHECK(options.uploads == 5);
  CHECK(options.listen.trust_proxy == std::vector<std::string>{"10.0.0.1"});
}

TEST_CASE("an invalid file of fragagg is refused by line and name") {
  const TempDir dir;
  const std::string file = (dir / "fragagg.toml").string();
  for (const auto& [text, says] :
       {std::pair("state = \"a\"\nprot = 3\n", ":2: unknown key \"prot\"; did you mean port?"),
        {"\nport = 70000\n", ":2: "},
        {"uploads = 0\n", ":1: "}}) {
    write_file_atomic(file, text);
    CHECK_THROWS_WITH(merged({"--config", file}), Catch::Matchers::StartsWith(file + says));
  }
  CHECK(errc_of([] { merged({}); }) == Errc::usage);
}

TEST_CASE("the installed configuration of fragagg is valid and needs no token") {
  const Options options = merged({"--config", test::source_file("server/aggregator/fragagg.toml")});
  CHECK(options.state == "/var/lib/fragagg");
  CHECK(options.listen.trust_proxy.empty());
}

}  // namespace frag::aggregator
