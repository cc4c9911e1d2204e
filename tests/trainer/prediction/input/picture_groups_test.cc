// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/input/picture_groups.h"

#include <catch2/catch.hpp>

#include "libfrag/base/file.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::trainer;

TEST_CASE("patients stay apart however their images are named") {
  const test::TempDir dir;
  for (const char* folder : {"a/new/p1", "a/new/p2", "b/new/p1"}) make_folders(dir / folder);
  const auto at = [&](const char* name) { return (dir / name).string(); };
  const auto group = [](std::vector<std::string> places, const std::string& name,
                        const char* expression = "([^/]+/[^/]+)/") {
    const std::vector<Angle> upright(1);
    const Picture picture{name, nullptr, upright, Tiling(8, 8, upright, {.fit = Fit::whole}), {}};
    return PictureGroups(std::move(places), expression, false).group_of(picture);
  };
  CHECK(group({at("a")}, "new/p1/0.png") == "new/p1");
  CHECK(group({at("a/new")}, "p1/0.png") == "new/p1");
  CHECK(group({at("a/new/p1/../")}, "p2/0.png") == "new/p2");
  CHECK(group({at("a/new/p1"), at("a/new/p2")}, at("a/new/p2/0.png")) == at("a/new/p2"));
  CHECK(group({at("a/new"), at("b/new")}, at("b/new/p1/0.png")) == at("b/new/p1"));
  const std::vector files{at("a/new/p1/0.png"), at("a/new/p2/0.png")};
  CHECK(group(files, files[1]) == "new/p2");
  CHECK(group(files, files[1], "([^/]+)/") == "p2");
  CHECK(test::error_of([&] { group(files, files[1], "(patient.)/"); }).code() == Errc::bad_input);
}
