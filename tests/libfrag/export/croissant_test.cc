// SPDX-License-Identifier: Apache-2.0
#include "libfrag/export/croissant.h"

#include <catch2/catch.hpp>

#include "tests/support/support.h"

using namespace frag;

TEST_CASE("a dataset's description names its files with their digests") {
  const test::TempDir dir;
  const DatasetFolder dataset(test::small_dataset(dir));
  const Json json = croissant(dataset);
  CHECK(json["name"] == dataset.name());
  CHECK_FALSE(json.contains("license"));
  std::map<std::string, std::string> digests;
  for (const DatasetFile& file : dataset.files()) digests[file.name] = file.sha256;
  for (const Json& file : json["distribution"]) {
    if (file["@type"] != "cr:FileObject") continue;
    CHECK(file["sha256"] == digests.at(file["contentUrl"].get<std::string>()));
  }
}

TEST_CASE("a dataset's description names its classes") {
  const test::TempDir dir;
  const DatasetFolder dataset(test::small_dataset(dir));
  const Json classes = croissant(dataset)["recordSet"].back()["data"];
  REQUIRE(classes.size() == dataset.catalog().classes().size());
  CHECK(classes[1] ==
        Json{{"classes/number", 1}, {"classes/name", dataset.catalog().classes()[1]}});
}
