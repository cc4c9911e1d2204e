// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/groups/group_notes.h"

#include <catch2/catch.hpp>

#include "libfrag/base/text.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/support.h"

using namespace frag;

TEST_CASE("a note on many classes names the first 20") {
  const test::TempDir dir;
  Tables tables = DatasetFolder(test::small_dataset(dir, 22, 1)).read_tables();
  for (std::size_t i = 0; i < tables.sources.size(); ++i)
    tables.sources.set_split(i, i == 0 ? "test" : "train");
  const std::vector<std::string> notes = notes_on_groups(Catalog("id", tables));
  REQUIRE(notes.size() == 1);
  CHECK(notes[0].find(" and 1 more (1 specimen for 2 splits)") != std::string::npos);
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
                   "path,class,patient,split\nclass0/0,a,P1,train\nclass0/1,a,P1,test\n"
                   "class0/2,a,P2,test\n");
  CHECK_THROWS_WITH(cut(options), Catch::Contains("\"patient\" is the group"));
  test::write_text(dir / "images/l.csv",
                   "path,class,patient\nclass0/0,a,P1\nclass0/1,a,\nclass0/2,NA,P2\nclass1/0,b,\n");
  CHECK(cut(options).skipped.empty());
  const Tables tables = DatasetFolder(options.dataset).read_tables();
  REQUIRE(tables.sources.size() == 3);
  CHECK(tables.sources.group(1) == "P1");
  CHECK(tables.sources.group(2) == "P2");
}

TEST_CASE("a column with one value is not guessed to be the group if that prevents the split") {
  const test::TempDir dir;
  test::write_image_set(dir / "images", 1, 6, 48, 48);
  CutOptions options = test::small_cut(dir);
  options.recipe.labels.from = LabelsFrom::csv;
  options.recipe.labels.file = "l.csv";
  std::string notes;
  // One word per source: its group, or "-" if it is its own.
  const auto groups_after = [&](const std::string& table) {
    test::write_text(dir / "images/l.csv", "path,class," + table);
    notes = join(cut(options).notes, "\n");
    const Tables tables = DatasetFolder(options.dataset).read_tables();
    const auto& sources = tables.sources;
    std::vector<std::string> groups;
    for (std::size_t i = 0; i < sources.size(); ++i)
      groups.emplace_back(sources.group(i) == sources.name(i) ? "-" : sources.group(i));
    return join(groups, " ");
  };
  SECTION("also when the table grows, but an added patient stays together") {
    CHECK(groups_after("sample\n0,a,S\n1,a,S\n") == "- -");
    CHECK_THAT(notes, Catch::Contains("\"sample\" has only one value"));
    CHECK_THAT(notes, !Catch::Contains("--columns group="));
    CHECK(groups_after("sample\n0,a,S\n1,a,S\n2,a,S\n") == "- - -");
    CHECK(groups_after("patient\n3,a,P\n4,a,P\n") == "- - - P P");
    CHECK(groups_after("patient\n3,a,P\n4,a,P\n5,a,P\n") == "- - - P P P");
  }
  SECTION("more images of a known patient cannot be in two splits") {
    groups_after("patient,split\n0,a,P,train\n1,a,Q,test\n");
    CHECK_THROWS_WITH(groups_after("patient,split\n2,a,P,train\n3,a,P,test\n"),
                      Catch::Contains("\"patient\" is the group"));
  }
  SECTION("an added patient joins the known image that the table now gives to that patient") {
    groups_after("patient\n0,a,P\n1,a,Q\n");
    CHECK(groups_after("patient\n1,a,R\n2,a,R\n3,a,R\n") == "P R R R");
  }
  SECTION("a second patient shows that the first one is in several splits") {
    groups_after("patient\n0,a,P\n1,a,P\n");
    CHECK_THROWS_WITH(groups_after("patient\n0,a,P\n1,a,P\n2,a,Q\n"),
                      Catch::Contains("the group \"P\" would lie in two splits"));
    CHECK(groups_after("patient\n2,a,Q\n3,a,R\n") == "- - Q R");
  }
  SECTION("also when an anonymous dataset grows") {
    options.anonymous = true;
    CHECK(groups_after("sample\n0,a,S\n1,a,S\n") == "- -");
    CHECK(groups_after("sample\n0,a,S\n1,a,S\n2,a,S\n") == "- - -");
  }
  SECTION("one patient among images without any is a group") {
    CHECK_THROWS_WITH(groups_after("patient,split\n0,a,P,train\n1,a,P,test\n2,a,NA,test\n"),
                      Catch::Contains("\"patient\" is the group"));
  }
  SECTION("written once") {
    CHECK(groups_after("Specimen ID\n0,a,S\n1,a,\n") == "- -");
  }
  SECTION("with stated splits") {
    CHECK(groups_after("sample,split\n0,a,S,train\n1,a,S,test\n") == "- -");
  }
  SECTION("the next column is the group") {
    CHECK(groups_after("donor,sample,slide\n0,a,D,S,x\n1,a,D,S,x\n2,a,D,S,y\n") == "x x y");
    CHECK(groups_after("donor,sample,slide\n2,a,D,S,y\n3,a,D,S,z\n") == "x x y z");
  }
  SECTION("a single split keeps it") {
    options.recipe.split = "test";
    CHECK(groups_after("patient\n0,a,P\n1,a,P\n") == "P P");
    CHECK_THAT(notes, Catch::Contains("only one value, so these images are one group"));
  }
  SECTION("a column named group is no guess") {
    CHECK_THROWS_WITH(groups_after("group\n0,a,S\n1,a,S\n"), Catch::Contains("1 specimen for"));
  }
}

TEST_CASE("a dataset whose class is spelled 'NA gets no second class NA") {
  const test::TempDir dir;
  test::write_image_set(dir / "images", 1, 3, 48, 48);
  CutOptions options = test::small_cut(dir);
  options.recipe.labels.from = LabelsFrom::csv;
  options.recipe.labels.file = "l.csv";
  test::write_text(dir / "images/l.csv", "path,class\n0,'NA\n1,'NA\n");
  cut(options);
  Tables tables = DatasetFolder(options.dataset).read_tables();
  REQUIRE(join(tables.classes, " ") == "NA");
  tables.classes = {"'NA"};  // as 0.3.0 read this table
  replace_metadata(options.dataset, tables);
  test::write_text(dir / "images/l.csv", "path,class\n0,'NA\n1,'NA\n2,'NA\n");
  CHECK(cut(options).added == 1);
  CHECK(DatasetFolder(options.dataset).catalog().classes() == tables.classes);
}
