// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/bridge/prepare.h"

#include <catch2/catch.hpp>

#include "tests/support/support.h"

using namespace frag;

TEST_CASE("the printed settings grant credit, and a project that grants none is told") {
  const test::TempDir project;
  std::filesystem::create_directories(project / "bin");
  std::filesystem::create_directories(project / "templates");
  test::write_text(project / "bin/create_work", "");
  test::write_text(project / "config.xml", "");
  const std::string printed = bridge::prepare_project(project.path(), {.installed = true});
  CHECK_THAT(printed, Catch::Contains("script_validator --app fragtrain --credit_from_runtime "));
  test::write_text(project / "config.xml",
                   printed + "<cmd>validator --app other --no_credit</cmd>");
  CHECK(bridge::note_on_credit(project.path()).empty());
  test::write_text(project / "config.xml", "<cmd>validator --app fragtrain --no_credit</cmd>");
  CHECK_THAT(bridge::note_on_credit(project.path()), Catch::Contains("volunteers get no credit"));
}
