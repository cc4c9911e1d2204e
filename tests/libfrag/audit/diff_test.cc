// SPDX-License-Identifier: Apache-2.0
#include "libfrag/audit/diff.h"

#include <catch2/catch.hpp>

#include "libfrag/dataset/folder.h"
#include "libfrag/ingest/cut/cut.h"
#include "libfrag/ingest/split/splits.h"
#include "tests/support/support.h"

using namespace frag;

namespace {

DatasetDiff diff_after(const std::function<void(const test::TempDir&)>& change) {
  const test::TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  cut(test::small_cut(dir));
  const DatasetFolder before(dir / "dataset");
  change(dir);
  return compare(before.catalog(), DatasetFolder(dir / "dataset").catalog());
}

}  // namespace

TEST_CASE("a dataset equals itself") {
  const DatasetDiff diff = diff_after([](const test::TempDir&) {});
  CHECK(diff.unchanged == 8);
  CHECK(diff.recipe.empty());
}

TEST_CASE("an added image is named, and the others are unchanged") {
  const DatasetDiff diff = diff_after([](const test::TempDir& dir) {
    test::write_png(dir / "images/class0/new.png", test::noise_image(120, 96, 1, 5));
    cut(test::small_cut(dir));
  });
  CHECK(diff.added == std::vector<std::string>{"class0/new.png"});
  CHECK(diff.unchanged == 8);
}

TEST_CASE("another split is a change of the recipe and of sources") {
  const DatasetDiff diff =
      diff_after([](const test::TempDir& dir) { resplit(dir / "dataset", {.split = "train"}); });
  REQUIRE(diff.recipe.size() == 1);
  CHECK(diff.recipe.front().after == "train");
  REQUIRE_FALSE(diff.changed.empty());
  CHECK(diff.changed.front().values.front().key == "split");
  CHECK(diff.changed.size() + diff.unchanged == 8);
}
