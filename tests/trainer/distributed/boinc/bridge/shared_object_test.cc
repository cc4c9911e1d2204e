// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/bridge/shared_object.h"

#include <elf.h>

#include <catch2/catch.hpp>
#include <cstring>

#include "libfrag/base/child_process.h"
#include "tests/support/support.h"
#include "trainer/distributed/boinc/bridge/app_version.h"

using namespace frag;

namespace {

// This program needs it, with versions of its symbols, but not to print its help.
bool is_curl(const std::string& library) {
  return library == "libcurl.so.4";
}

}  // namespace

TEST_CASE("a program starts without a library that it no longer needs") {
  bridge::SharedObject program("/proc/self/exe");
  std::vector<std::string> others = program.needed();
  REQUIRE(std::erase_if(others, is_curl) == 1);
  program.stop_needing(is_curl);
  CHECK(program.needed() == others);

  const test::TempDir dir;
  bridge::write_executable(dir / "program", program.bytes());
  const std::string said =
      run_child({"env", "LD_BIND_NOW=1", "LD_DEBUG=files", "./program", "--help"}, dir.path());
  const auto loads = [&](const std::string& library) {
    return said.find("file=" + library + " [0];  needed by ./program") != std::string::npos;
  };
  CHECK(loads(others.front()));
  CHECK_FALSE(loads("libcurl.so.4"));
}

TEST_CASE("a program starts without the parts that are not loaded") {
  const bridge::SharedObject program("/bin/sh");
  const std::string loaded = program.loaded_bytes();
  CHECK(loaded.size() < program.bytes().size());

  const test::TempDir dir;
  bridge::write_executable(dir / "sh", loaded);
  CHECK(run_child({"env", "./sh", "-c", "echo $((6 * 7))"}, dir.path()).starts_with("42"));
}

TEST_CASE("a shared object that needs none of the chosen libraries keeps its bytes") {
  bridge::SharedObject program("/bin/sh");
  const std::string before = program.bytes();
  program.stop_needing(is_curl);
  CHECK((program.bytes() == before));
}

TEST_CASE("a file that is no whole shared object is refused") {
  const std::string whole = bridge::SharedObject("/bin/sh").bytes();
  const test::TempDir dir;
  for (const std::string& bytes : {std::string(), std::string("#!/bin/sh\n"), whole.substr(0, 20),
                                   whole.substr(0, 4000), whole.substr(0, whole.size() - 1)}) {
    test::write_text(dir / "file", bytes);
    CHECK(test::error_of([&] { bridge::SharedObject(dir / "file").needed(); }).code() ==
          Errc::bad_input);
  }
}

TEST_CASE("a list of versions that is longer than its table is refused") {
  std::string bytes = bridge::SharedObject("/bin/sh").bytes();
  Elf64_Ehdr file;
  std::memcpy(&file, bytes.data(), sizeof file);
  for (std::size_t number = 0; number < file.e_shnum; ++number) {
    Elf64_Shdr section;
    char* const place = &bytes[file.e_shoff + number * sizeof section];
    std::memcpy(&section, place, sizeof section);
    if (section.sh_type == SHT_GNU_verneed) section.sh_size = sizeof(Elf64_Verneed);
    std::memcpy(place, &section, sizeof section);
  }
  bridge::SharedObject program("sh", bytes);
  const auto all = [](const std::string&) { return true; };
  CHECK(test::error_of([&] { program.stop_needing(all); }).code() == Errc::bad_input);
}
