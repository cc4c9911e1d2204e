// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/bridge/application.h"

#include <catch2/catch.hpp>

#include "libfrag/base/file.h"
#include "tests/support/support.h"
#include "trainer/distributed/boinc/bridge/app_version.h"

using namespace frag;

namespace {

constexpr char kIntel[] = "x86_64-pc-linux-gnu", kArm[] = "aarch64-unknown-linux-gnu";

// Returns the name of its library.
std::string write_version(const std::filesystem::path& folder, const std::string& program) {
  bridge::AppVersionWriter writer(folder);
  std::string library = writer.add("libstdc++.so.6", "library");
  writer.finish("start", program);
  return library;
}

}  // namespace

TEST_CASE("a changed application gets the next version of its platform, an equal one none") {
  const test::TempDir dir;
  const std::string library = write_version(dir / "old" / kIntel, "old");
  write_version(dir / "new" / kIntel, "newer");
  write_version(dir / "new" / kArm, "newer");
  const bridge::Application application(dir / "project");
  for (const char* name : {"old", "old", "new", "new"}) application.add_packed(dir / name);
  CHECK(application.summary() ==
        "x86_64-pc-linux-gnu: version 3.0; hosts get it from the project, 12 B before compression\n"
        "aarch64-unknown-linux-gnu: version 2.0; hosts get it from the project, 12 B before "
        "compression\n");
  for (const char* version : {"2.0", "3.0"})
    CHECK(read_file(dir / "project/apps/fragtrain" / version / kIntel / library) == "library");

  application.add_packed(dir / "old");  // hosts only ever move to a higher number
  CHECK_THAT(application.summary(), Catch::StartsWith("x86_64-pc-linux-gnu: version 4.0;"));
}

TEST_CASE("an application follows the versions that a project has, and keeps its signatures") {
  const test::TempDir dir;
  const std::string library = write_version(dir / "new" / kIntel, "new");
  test::write_text(dir / "new" / kIntel / (library + ".sig"), "signed");
  const bridge::Application application(dir / "project");
  application.add_script();
  for (const char* own : {"9.1", "10.12"})
    make_folders(dir / "project/apps/fragtrain" / own / kIntel);
  application.add_packed(dir / "new");
  CHECK(read_file(dir / "project/apps/fragtrain/11.0" / kIntel / (library + ".sig")) == "signed");
  CHECK_THAT(application.summary(),
             Catch::Contains("aarch64-unknown-linux-gnu: version 1.0; hosts must install"));
}

TEST_CASE("a damaged application is refused and adds no version") {
  const test::TempDir dir;
  write_version(dir / "new" / kIntel, "new");
  const std::string library = write_version(dir / "new" / kArm, "new");
  const bridge::Application application(dir / "project");
  const auto refusal = [&](const std::filesystem::path& folder) {
    const Error error = test::error_of([&] { application.add_packed(folder); });
    CHECK(error.code() == Errc::bad_input);
    CHECK(application.summary().empty());
    return std::string(error.what());
  };
  CHECK_THAT(refusal(dir / "new" / kIntel), Catch::Contains("--output of `fragboinc pack`"));
  test::write_text(dir / "new" / kArm / library, "libr");
  CHECK_THAT(refusal(dir / "new"), Catch::Contains(library + " is missing or damaged"));
  std::filesystem::remove(dir / "new" / kArm / library);
  CHECK_THAT(refusal(dir / "new"), Catch::Contains(library + " is missing or damaged"));
  test::write_text(dir / "new" / kArm / "version.xml", "<version>");
  CHECK_THAT(refusal(dir / "new"), Catch::Contains("version.xml is missing or damaged"));
}
