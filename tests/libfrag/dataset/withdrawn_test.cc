// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/withdrawn.h"

#include <catch2/catch.hpp>

#include "libfrag/base/file.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/made_for_version.h"
#include "tests/support/support.h"

using namespace frag;

TEST_CASE("earlier versions that cannot be listed do not count as deleted") {
  namespace fs = std::filesystem;
  const test::TempDir dir;
  const fs::path dataset = test::small_dataset(dir);
  const DatasetFolder folder(dataset);
  const Marks marks{withdrawal_mark(folder.catalog().sources()[0].pixels)};
  test::write_text(dataset / kDatasetFile, with_history(folder.dataset_json(), {{}, marks}));
  const fs::path versions = kept_versions_of(dataset), splits = earlier_versions_of(dataset);
  const fs::path closed = GENERATE(false, true) ? versions : splits;
  const fs::path table = closed / folder.catalog().id() / kSourcesFile;
  test::write_text(table, read_file(dataset / kSourcesFile));
  fs::create_directories(versions);
  for (const fs::path& path : {dir.path(), dataset, dataset / kDatasetFile, versions})
    fs::permissions(path, fs::perms::all);
  fs::permissions(closed, static_cast<fs::perms>(0333));
  {
    const test::Unprivileged user;
    CHECK(test::error_of([&] { delete_withdrawn_versions(dataset); }).code() == Errc::io);
  }
  fs::permissions(closed, fs::perms::all);
  delete_withdrawn_versions(dataset);
  CHECK_FALSE(fs::exists(table));
}
