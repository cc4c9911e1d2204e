// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/slot.h"

#include <catch2/catch.hpp>

#include "libfrag/base/file.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::boinc;

TEST_CASE("a slot says what the client granted") {
  const test::TempDir folder;
  write_file_atomic(folder / "init_data.xml",
                    "<app_init_data>\n<project_preferences>\n<a>1</a>\n</project_preferences>\n"
                    "<project_dir>/var/lib/boinc/projects/lab</project_dir>\n"
                    "<ncpus>3.000000</ncpus>\n<wu_cpu_time>12.5</wu_cpu_time>\n</app_init_data>\n");
  const Slot slot(folder.path());
  CHECK(slot.threads() == 3);
  CHECK(slot.cpu_seconds() == 12.5);
  CHECK(slot.project() == "/var/lib/boinc/projects/lab");
}

TEST_CASE("without a client, a slot is an ordinary folder") {
  const test::TempDir folder;
  const Slot slot(folder.path());
  CHECK(slot.threads() == 1);
  CHECK(slot.project().empty());
  CHECK(slot.file("result.safetensors") == folder / "result.safetensors");
}

TEST_CASE("a slot follows the client's links") {
  const test::TempDir folder;
  write_file_atomic(folder / "task.json",
                    "<soft_link>../../projects/lab/frag_1.json</soft_link>\n");
  write_file_atomic(folder / "start.safetensors", "weights");
  const Slot slot(folder.path());
  CHECK(slot.file("task.json") == folder / "../../projects/lab/frag_1.json");
  CHECK(slot.file("start.safetensors") == folder / "start.safetensors");
}

TEST_CASE("a reason to postpone is one line") {
  const test::TempDir folder;
  Slot(folder.path()).postpone(std::chrono::minutes(5), "no mirror\nanswers");
  const std::string text = read_file(folder / "boinc_temporary_exit");
  CHECK(text.starts_with("300\nno mirror"));
  CHECK(std::count(text.begin(), text.end(), '\n') == 2);
}
