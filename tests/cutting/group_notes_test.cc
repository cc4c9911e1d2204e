// SPDX-License-Identifier: Apache-2.0
#include "libfrag/cutting/group_notes.h"

#include <catch2/catch.hpp>

#include "libfrag/cutting/cut.h"
#include "libfrag/dataset/folder.h"
#include "tests/support/support.h"

using namespace frag;

TEST_CASE("a note on many classes names the first 20") {
  const test::TempDir dir;
  Tables tables = DatasetFolder(test::small_dataset(dir, 22, 1)).read_tables();
  for (std::size_t i = 0; i < tables.sources.size(); ++i)
    tables.sources.set_split(i, i == 0 ? "test" : "train");
  const std::vector<std::string> notes = notes_on_groups(Catalog("id", tables));
  REQUIRE(notes.size() == 1);
  CHECK(notes[0].find(" and 1 more (1 group for 2 splits)") != std::string::npos);
}

TEST_CASE("groups and classes that differ only by letter case are listed in pairs") {
  const test::TempDir dir;
  Tables tables = DatasetFolder(test::small_dataset(dir, 2)).read_tables();
  CHECK(notes_on_groups(Catalog("id", tables)).empty());
  for (std::size_t i = 0; i < tables.sources.size(); ++i)
    tables.sources.set_group(i, i % 2 == 0 ? "J\u00c4GER" : "j\u00e4ger");
  tables.classes = {"Cells", "cells"};
  const std::vector<std::string> notes = notes_on_groups(Catalog("id", tables));
  REQUIRE(notes.size() == 2);
  CHECK(notes[0].find("classes that differ only by letter case: \"Cells\" and \"cells\"") == 0);
  CHECK(notes[1].find(
            "groups that differ only by letter case: \"J\u00c4GER\" and \"j\u00e4ger\"") == 0);
}

TEST_CASE("a cut keeps a table's patients together and names the column if it cannot") {
  const test::TempDir dir;
  test::write_image_set(dir / "images", 2, 3, 48, 48);
  CutOptions options = test::small_cut(dir);
  options.recipe.labels.from = LabelsFrom::csv;
  options.recipe.labels.file = "l.csv";
  test::write_text(dir / "images/l.csv",
                   "path,class,patient,split\nclass0/0,a,P1,train\nclass0/1,a,P1,test\n");
  CHECK_THROWS_WITH(cut(options), Catch::Contains("\"patient\" is the group"));
  test::write_text(dir / "images/l.csv",
                   "path,class,patient\nclass0/0,a,P1\nclass0/1,a,\nclass0/2,NA,P2\nclass1/0,b,\n");
  CHECK(cut(options).skipped.empty());
  const Tables tables = DatasetFolder(options.dataset).read_tables();
  REQUIRE(tables.sources.size() == 3);
  CHECK(tables.sources.group(1) == "P1");
  CHECK(tables.sources.group(2) == "P2");
}
