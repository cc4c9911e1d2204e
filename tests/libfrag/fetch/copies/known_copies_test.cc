// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/copies/known_copies.h"

#include <catch2/catch.hpp>

#include "libfrag/fetch/copies/anonymous_copy.h"
#include "tests/support/support.h"

namespace frag {

TEST_CASE("a copy is known from when it is remembered until it is forgotten") {
  const test::TempDir dir;
  const std::filesystem::path dataset = test::small_dataset(dir);
  const KnownCopy local{dir / kFolderOfCopy}, hosted{{}, dir / "anna.json", "https://grid", "id"};
  for (const KnownCopy& copy : {local, hosted, local}) remember_copy(dataset, copy);
  REQUIRE(known_copies(dataset).size() == 2);

  write_anonymous_copy(DatasetFolder(dataset), {{0}}, std::nullopt, local.folder);
  delete_copy(known_copies(dataset).front());
  CHECK_FALSE(std::filesystem::exists(local.folder));
  forget_copy(dataset, local);
  CHECK(known_copies(dataset).at(0).address == hosted.address);
  forget_copy(dataset, hosted);
  CHECK_FALSE(std::filesystem::exists(dataset.string() + ".copies.json"));
}

TEST_CASE("a list of copies cannot delete other folders") {
  const test::TempDir dir;
  const std::filesystem::path dataset = test::small_dataset(dir), named = dir / kFolderOfCopy;
  std::filesystem::copy(dataset, named, std::filesystem::copy_options::recursive);
  test::write_text(dir / "papers" / kFolderOfCopy / "thesis.txt", "mine");
  for (const auto& folder : {dataset, named, dir / "papers" / kFolderOfCopy}) {
    CHECK(test::error_of([&] { delete_copy({folder}); }).code() == Errc::refused);
    CHECK(std::filesystem::exists(folder));
  }
}

}  // namespace frag
