// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/label_history.h"

#include <catch2/catch.hpp>

#include "libfrag/base/file.h"
#include "libfrag/base/temporary_folder.h"

namespace frag {

TEST_CASE("a history of labels is read as it was written") {
  const TemporaryFolder folder("history");
  const std::filesystem::path file = folder.path() / "history.csv";
  write_label_history(file, {{"=a, \"b\".png", {"-1+", "x", kAcceptedProposal}},
                             {"junk.png", {"", "", kRandomSample}}});
  const LabelHistory read = read_label_history(file);
  REQUIRE(read.size() == 2);
  CHECK(read.at("=a, \"b\".png").class_name == "-1+");
  CHECK(read.at("=a, \"b\".png").is_chosen());
  CHECK(read.at("junk.png").how == kRandomSample);
}

TEST_CASE("a history from a spreadsheet ignores open rows, and refuses what is unclear") {
  const TemporaryFolder folder("history");
  const auto read = [file = folder.path() / "history.csv"](const std::string& text) {
    write_file_atomic(file, text);
    return read_label_history(file);
  };
  const LabelHistory history = read("How;Class;Path\r\nSample; oak ;a.png\r\nchosen;;b.png\r\n");
  REQUIRE(history.size() == 1);
  CHECK(history.at("a.png").class_name == "oak");
  CHECK(history.at("a.png").how == kRandomSample);
  CHECK_THROWS_WITH(read("path,class,how\na,b,random\n"), Catch::Contains("sample"));
  CHECK_THROWS_WITH(read("path,class\na,b\na,c\n"), Catch::Contains("twice"));
  CHECK_THROWS_WITH(read("file,class\na,b\n"), Catch::Contains("path and class"));
}

TEST_CASE("a source's name loses its page, and keeps its box") {
  CHECK(without_page("a.tif#2") == "a.tif");
  CHECK(without_page("a.tif#2#0,0,8,8") == "a.tif#0,0,8,8");
  CHECK(without_page("run#3.tif") == "run#3.tif");
}

}  // namespace frag
