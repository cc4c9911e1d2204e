// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/copies/anonymous_copy.h"

#include <catch2/catch.hpp>

#include "libfrag/base/file.h"
#include "tests/support/support.h"

namespace frag {

TEST_CASE("a nameless copy has the chosen sources with their pixels and classes, but no name") {
  const test::TempDir dir;
  const DatasetFolder dataset(test::small_dataset(dir));
  const std::vector<CopiedSource> chosen{
      {7, "train", "patient"}, {2, "val"}, {5, "train", "patient"}};
  write_anonymous_copy(dataset, chosen, std::nullopt, dir / "one");
  const DatasetFolder copy(dir / "one");
  const SourceTable& theirs = copy.catalog().sources();
  REQUIRE(theirs.size() == chosen.size());
  for (std::uint32_t i = 0; i < chosen.size(); ++i) {
    CHECK(copy.picture_of(i).packed() == dataset.picture_of(chosen[i].source).packed());
    CHECK(theirs.fragments(i) == dataset.catalog().sources().fragments(chosen[i].source));
    CHECK(theirs.split(i) == chosen[i].split);
  }
  CHECK(theirs[0].group == theirs[2].group);
  CHECK(theirs[0].group != theirs[1].group);
  for (const auto& file : std::filesystem::recursive_directory_iterator(dir / "one")) {
    if (!file.is_regular_file()) continue;
    for (const char* name : {"patient", "class0/", "class1/"})
      CHECK(read_file(file.path()).find(name) == std::string::npos);
  }

  write_anonymous_copy(dataset, chosen, std::nullopt, dir / "again");
  CHECK(DatasetFolder(dir / "again").catalog().id() == copy.catalog().id());
  write_anonymous_copy(dataset, chosen, TilingSpec{.fit = Fit::whole}, dir / "again");
  CHECK(DatasetFolder(dir / "again").catalog().fragments() == chosen.size());
}

}  // namespace frag
