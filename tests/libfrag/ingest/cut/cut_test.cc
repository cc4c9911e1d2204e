// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/cut/cut.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <fstream>

#include "libfrag/base/file.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/export/threads.h"
#include "libfrag/ingest/cut/plan.h"
#include "tests/support/support.h"

using namespace frag;
using frag::test::error_of;
using frag::test::small_cut;
using frag::test::TempDir;

TEST_CASE("the same images and recipe give the same bytes for any number of threads") {
  const TempDir dir;
  test::write_image_set(dir / "images", 3, 6, 120, 90);
  {
    const ThreadLimit one(1);
    cut(small_cut(dir, "alone"));
  }
  cut(small_cut(dir, "parallel"));
  for (const std::string& name : {std::string(kDatasetFile), std::string(kSourcesFile),
                                  std::string(kSumsFile), shard_file(0)}) {
    INFO(name);
    CHECK(read_file(dir / "alone" / name) == read_file(dir / "parallel" / name));
  }
}

TEST_CASE("a cut matches its plan for each fit on real images") {
  const TempDir dir;
  test::copy_real_images(dir / "images");
  for (const Fit fit : {Fit::inscribed, Fit::largest, Fit::cover, Fit::whole}) {
    CutOptions options;
    options.images = dir / "images";
    options.recipe = parse_recipe("tile = 128", "recipe");
    options.dataset = dir / name_of(fit);
    options.recipe.fit = fit;
    const CutResult result = cut(options);
    const Plan plan = plan_folder(options.images, options.recipe);
    INFO(name_of(fit));
    CHECK(result.fragments == plan.fragments);
    CHECK(DatasetFolder(options.dataset).catalog().fragments() == plan.fragments);
    CHECK(result.sources == 12);
  }
}

TEST_CASE("bad images are left out with name and reason, and the rest is cut") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 100, 100);
  const std::string whole = read_file(dir / "images" / "class0" / "0.png");
  test::write_text(dir / "images" / "class0" / "half.png", whole.substr(0, whole.size() / 2));
  test::write_text(dir / "images" / "class1" / "text.jpg", "not an image");
  test::write_png(dir / "images" / "class1" / "tiny.png", test::noise_image(20, 20, 1, 1));
  const CutResult result = cut(small_cut(dir));
  REQUIRE(result.skipped.size() == 3);
  CHECK(result.skipped[0].name == "class0/half.png");
  CHECK(result.skipped[1].reason.find("not an image that frag reads") != std::string::npos);
  CHECK(result.skipped[2].reason.find("20x20") != std::string::npos);
  CHECK(result.sources == 8);
}

TEST_CASE("a strict cut stops at the first bad image and leaves nothing behind") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 3, 100, 100);
  test::write_text(dir / "images" / "class0" / "bad.png", "x");
  CutOptions options = small_cut(dir);
  options.on_bad_image = OnBadImage::stop;
  CHECK_THROWS_WITH(cut(options), Catch::Contains("class0/bad.png"));
  CHECK_FALSE(std::filesystem::exists(options.dataset));
  CHECK_FALSE(std::filesystem::exists(options.dataset.string() + ".part"));
}

TEST_CASE("an existing dataset is never overwritten") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 3, 100, 100);
  test::write_text(dir / "dataset" / "mine", "precious");
  CHECK(error_of([&] { cut(small_cut(dir)); }).code() == Errc::usage);
  CHECK(read_file(dir / "dataset" / "mine") == "precious");
}

TEST_CASE("the next cut removes what a killed run left behind") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 3, 100, 100);
  test::write_text(dir / "dataset.part" / "store" / "00000.tar", "half");
  CHECK(cut(small_cut(dir)).sources == 6);
  CHECK_FALSE(std::filesystem::exists(dir / "dataset.part"));
}

TEST_CASE("fewer groups than splits are an error that leaves nothing behind") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 1, 100, 100);
  CutOptions options = small_cut(dir);
  options.recipe.split = "3 folds";
  CHECK_THROWS_WITH(cut(options), Catch::Contains("2 specimens for 3 splits"));
  CHECK(std::distance(std::filesystem::directory_iterator(dir.path()), {}) == 1);
}

TEST_CASE("a note names the class that a split lacks") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 3, 100, 100);
  std::filesystem::remove(dir / "images" / "class1" / "0.png");
  const std::vector<std::string> notes = cut(small_cut(dir)).notes;
  const std::string wanted = " has no \"class1\" (2 specimens for 3 splits)";
  CHECK(std::count_if(notes.begin(), notes.end(), [&wanted](const std::string& note) {
          return note.find(wanted) != std::string::npos;
        }) == 1);
}

TEST_CASE("a note names a class of the recipe that no fragment has") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 3, 100, 100);
  CutOptions options = small_cut(dir);
  options.recipe.labels.classes = {"class0", "class1", "tumour"};
  CHECK_THAT(cut(options).notes,
             Catch::VectorContains(
                 std::string("the recipe names \"tumour\", but no fragment has this class")));
}

TEST_CASE("if there are too few groups, the error begins with a file that is not an image") {
  const TempDir dir;
  test::write_image_set(dir / "images", 1, 1, 100, 100);
  test::write_text(dir / "images/class2/text.png", "not an image");
  CutOptions options = small_cut(dir);
  options.recipe.split = "3 folds";
  CHECK_THROWS_WITH(cut(options),
                    Catch::StartsWith("class2/text.png: not an image that frag reads") &&
                        Catch::Contains("2 specimens for 3 splits"));
}

TEST_CASE("channels follow the recipe") {
  const TempDir dir;
  for (const char* name : {"a/1.png", "a/2.png", "b/1.png", "b/2.png"}) {
    test::write_png(dir / ("images/" + std::string(name)),
                    test::noise_image(64, 64, name[2] == '1' ? 3 : 1, name[0]));
  }
  for (const auto& [channels, expected] :
       {std::pair(Channels::gray, "11"), {Channels::rgb, "33"}, {Channels::keep, "31"}}) {
    CutOptions options = small_cut(dir, name_of(channels));
    options.recipe.channels = channels;
    options.recipe.split = "50/50";
    cut(options);
    const DatasetFolder folder(options.dataset);
    std::string found;
    for (std::uint32_t i = 0; i < 2; ++i)
      found += std::to_string(folder.decode_source(i).channels());
    CHECK(found == expected);
  }
}

TEST_CASE("the store is a tar of the original files that GNU tar can read") {
  const TempDir dir;
  const auto path = test::small_dataset(dir);
  const std::string command =
      "cd '" + path.string() +
      "' && sha256sum --quiet -c SHA256SUMS && tar tf store/00000.tar | wc -l > ../count";
  REQUIRE(std::system(command.c_str()) == 0);
  CHECK(read_file(dir / "count") == "12\n");
}

TEST_CASE("a cut without new images may change what the dataset says about itself") {
  const TempDir dir;
  test::write_image_set(dir / "images", 2, 4, 120, 96);
  CutOptions options = test::small_cut(dir);
  const std::string before = cut(options).id;
  options.recipe.about.license = "CC-BY-4.0";
  const CutResult after = cut(options);
  CHECK(after.parent == before);
  CHECK(cut(options).id == after.id);
  CHECK(DatasetFolder(options.dataset).catalog().recipe().about.license == "CC-BY-4.0");
}
