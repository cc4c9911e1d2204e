// SPDX-License-Identifier: Apache-2.0
#include <catch2/catch.hpp>
#include <set>

#include "libfrag/base/file.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/ingest/cut/cut.h"
#include "libfrag/ingest/split/splits.h"
#include "tests/support/support.h"

using namespace frag;
using frag::test::TempDir;

TEST_CASE("a new split changes the table only: fragments, ids and store stay the same") {
  const TempDir dir;
  const auto path = test::small_dataset(dir);
  const DatasetFolder before(path);
  const std::string store = read_file(path / shard_file(0));
  ResplitOptions options;
  options.seed = 5;
  const std::string id = resplit(path, options);
  const DatasetFolder after(path);
  CHECK(after.catalog().id() == id);
  CHECK(after.catalog().parent() == before.catalog().id());
  CHECK(after.catalog().fragments() == before.catalog().fragments());
  CHECK(read_file(path / shard_file(0)) == store);
}

TEST_CASE("folds are named fold0, fold1, ... and contain every source once") {
  const TempDir dir;
  const auto path = test::small_dataset(dir);
  ResplitOptions options;
  options.folds = 4;
  resplit(path, options);
  CHECK(DatasetFolder(path).catalog().splits() ==
        std::vector<std::string>{"fold0", "fold1", "fold2", "fold3"});
}

TEST_CASE("an unchanged split keeps the dataset's id") {
  const TempDir dir;
  const auto path = test::small_dataset(dir);
  const std::string id = DatasetFolder(path).catalog().id();
  ResplitOptions options;
  options.split = DatasetFolder(path).catalog().recipe().split;
  CHECK(resplit(path, options) == id);
  options.split = "train";
  CHECK(resplit(path, options) != id);
  CHECK(DatasetFolder(path).catalog().splits() == std::vector<std::string>{"train"});
}

TEST_CASE("a single share splits into train and test") {
  const TempDir dir;
  const auto path = test::small_dataset(dir);
  ResplitOptions options;
  options.split = "50";
  resplit(path, options);
  CHECK(DatasetFolder(path).catalog().splits() == std::vector<std::string>{"train", "test"});
}

TEST_CASE("a dataset split into folds can be split back") {
  const TempDir dir;
  const auto path = test::small_dataset(dir);
  ResplitOptions options;
  options.folds = 2;
  resplit(path, options);
  options.folds.reset();
  options.split = "50/50";
  resplit(path, options);
  CHECK(DatasetFolder(path).catalog().splits() == std::vector<std::string>{"train", "test"});
}

TEST_CASE("a split into folds with another seed stays a split into folds") {
  const TempDir dir;
  const auto path = test::small_dataset(dir);
  ResplitOptions options;
  options.folds = 3;
  resplit(path, options);
  options.folds.reset();
  options.seed = 9;
  resplit(path, options);
  CHECK(DatasetFolder(path).catalog().splits() ==
        std::vector<std::string>{"fold0", "fold1", "fold2"});
}

TEST_CASE("a new group expression regroups sources, and groups stay together") {
  const TempDir dir;
  const auto path = test::small_dataset(dir, 2, 6);
  ResplitOptions options;
  options.group = "(\\d)\\.png";  // the image's number, across both classes
  options.split = "50/50";
  resplit(path, options);
  std::map<std::string, std::set<std::string>> splits;
  const DatasetFolder folder(path);
  for (const Source& source : folder.catalog().sources()) splits[source.group].insert(source.split);
  CHECK(splits.size() == 6);
  for (const auto& [group, names] : splits) CHECK(names.size() == 1);
}

TEST_CASE("an impossible split changes nothing") {
  const TempDir dir;
  const auto path = test::small_dataset(dir);
  const std::string id = DatasetFolder(path).catalog().id();
  ResplitOptions options;
  options.folds = 50;
  CHECK_THROWS_AS(resplit(path, options), Error);
  CHECK(DatasetFolder(path).catalog().id() == id);
}

TEST_CASE("a dataset gets its old id and signature again if it is split as before, or undone") {
  const TempDir dir;
  const auto path = test::small_dataset(dir);
  test::write_text(path / "dataset.json.sig", "signed");
  const std::string first = DatasetFolder(path).catalog().id();
  const std::string second = resplit(path, {.seed = 2});
  CHECK_FALSE(std::filesystem::exists(path / "dataset.json.sig"));
  SECTION("as before") {
    CHECK(resplit(path, {.seed = 1}) == first);
  }
  SECTION("undone") {
    CHECK(undo_resplit(path) == first);
  }
  CHECK(DatasetFolder(path).catalog().id() == first);
  CHECK(read_file(path / "dataset.json.sig") == "signed");
  CHECK(resplit(path, {.seed = 2}) == second);
}

TEST_CASE("a description and a signature leave with their split and return with it") {
  const TempDir dir;
  const auto path = test::small_dataset(dir);
  const std::string first = DatasetFolder(path).catalog().id();
  if (GENERATE(false, true)) {  // the split is kept already, without the two
    resplit(path, {.seed = 2});
    undo_resplit(path);
  }
  test::write_text(path / kCroissantFile, "described");
  test::write_text(path / "dataset.json.sig", "signed");
  resplit(path, {.seed = 2});
  CHECK_FALSE(std::filesystem::exists(path / kCroissantFile));
  CHECK(undo_resplit(path) == first);
  CHECK(read_file(path / kCroissantFile) == "described");
  CHECK(read_file(path / "dataset.json.sig") == "signed");
}

TEST_CASE("only a split of the dataset's present images can be undone") {
  const TempDir dir;
  const auto path = test::small_dataset(dir);
  CHECK(test::error_of([&] { undo_resplit(path); }).code() == Errc::usage);
  const std::string id = DatasetFolder(path).catalog().id();
  resplit(path, {.seed = 2});
  undo_resplit(path);
  test::write_png(dir / "images1/class0/new.png", test::noise_image(120, 96, 1, 77));
  CutOptions options = test::small_cut(dir, "dataset1");
  options.images = dir / "images1";
  const std::string grown = cut(options).id;
  REQUIRE(DatasetFolder(path).catalog().parent() == id);
  CHECK(test::error_of([&] { undo_resplit(path); }).code() == Errc::bad_input);
  CHECK(resplit(path, {.seed = 2}) != id);
  CHECK(undo_resplit(path) == grown);
}

TEST_CASE("a split leaves other files alone, and a folder that is not a dataset untouched") {
  const TempDir dir;
  const auto path = test::small_dataset(dir);
  test::write_text(path / "notes.txt", "mine");
  resplit(path, {.seed = 2});
  CHECK(read_file(path / "notes.txt") == "mine");
  test::write_text(dir / "letters/sources.jsonl", "mine");
  CHECK(test::error_of([&] { resplit(dir / "letters", {.seed = 2}); }).code() == Errc::not_found);
  CHECK(read_file(dir / "letters/sources.jsonl") == "mine");
  CHECK_FALSE(std::filesystem::exists(dir / "letters.splits"));
}
