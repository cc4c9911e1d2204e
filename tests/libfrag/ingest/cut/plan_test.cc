// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/cut/plan.h"

#include <catch2/catch.hpp>

#include "libfrag/base/file.h"
#include "libfrag/base/notice.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/export/pack.h"
#include "tests/support/support.h"

using namespace frag;
using frag::test::TempDir;
namespace fs = std::filesystem;

TEST_CASE("654 published micrographs give the published number of fragments") {
  Recipe recipe;
  recipe.fit = Fit::inscribed;
  const Plan plan = plan_size(2272, 1704, 654, recipe);
  CHECK(plan.fragments == 4559688);
  CHECK(plan.fewest == 6972);
  CHECK(plan.most == 6972);
  CHECK(plan.raw_bytes == 4559688ull * 256 * 256);
}

TEST_CASE("a folder's plan counts by class and lists images that cannot be cut") {
  const TempDir dir;
  test::write_image_set(dir.path(), 2, 2, 100, 80);
  test::write_text(dir / "class1/bad.png", "x");
  const Plan plan = plan_folder(dir.path(), test::small_recipe());
  CHECK(plan.sources == 4);
  CHECK(plan.classes.at("class0").fragments * 2 == plan.fragments);
  REQUIRE(plan.skipped.size() == 1);
  CHECK(plan.skipped[0].name == "class1/bad.png");
}

TEST_CASE("a plan gives the reasons why a cut would leave images out") {
  const TempDir dir;
  CutOptions options = test::small_cut(dir);
  options.recipe.split = "train";
  test::write_image_set(options.images, 1, 3, 100, 80);
  const fs::path folder = options.images / "class0";
  LabelRule& rule = options.recipe.labels;
  test::write_png(folder / "small.png", test::noise_image(30, 31, 1, 1));
  const auto reasons = [&options] {
    std::map<std::string, std::string> planned, cutting;
    for (const UnusedImage& image : plan_folder(options.images, options.recipe).skipped)
      planned[image.name] = image.reason.text();
    for (const SkippedImage& image : cut(options).skipped) cutting[image.name] = image.reason;
    CHECK(planned == cutting);
    return planned;
  };
  SECTION("size") {
    CHECK_THAT(reasons().at("class0/small.png"),
               Catch::EndsWith("fragment of 32 pixels; a tile of 30 would fit"));
  }
  SECTION("masks") {
    rule.from = LabelsFrom::mask;
    rule.mask = "masks/{stem}.png";
    rule.values = {{"a", 0}};
    test::write_png(options.images / "masks/0.png", Image(100, 80, 1));
    test::write_png(options.images / "masks/1.png", Image(80, 100, 1));
    test::write_text(options.images / "masks/2.png", "x");
    test::write_png(options.images / "masks/small.png", Image(30, 31, 1));
    CHECK(reasons().size() == 3);
  }
  SECTION("annotations") {
    rule.from = LabelsFrom::geojson;
    rule.annotations = "{dir}/{stem}.json";
    test::write_text(folder / "0.json", R"({"type": "Feature", "geometry": {"type": "Polygon",
      "coordinates": [[[0, 0], [99, 0], [99, 79], [0, 79], [0, 0]]]},
      "properties": {"classification": "a"}})");
    test::write_text(folder / "1.json", "[");
    CHECK(reasons().size() == 3);  // 2.png and small.png have no file
  }
}

TEST_CASE("a plan notes damaged pixels among the images that it decodes") {
  const TempDir dir;
  test::write_image_set(dir.path(), 2, 2, 100, 80);
  const std::string png = read_file(dir / "class0/0.png");
  test::write_text(dir / "class0/0.png", png.substr(0, png.size() / 2));
  Recipe recipe = test::small_recipe();
  recipe.split = "train";
  const std::vector<std::string> notes = texts_of(plan_folder(dir.path(), recipe).notes);
  REQUIRE(notes.size() == 1);
  CHECK_THAT(notes[0], Catch::StartsWith("frag cut would leave out class0/0.png: "));
}

TEST_CASE("a plan leaves out images without read permission") {
  const TempDir dir;
  test::write_image_set(dir.path(), 2, 4, 100, 80);
  std::filesystem::permissions(dir / "class0/0.png", std::filesystem::perms::none);
  const test::Unprivileged user;
  const Plan plan = plan_folder(dir.path(), test::small_recipe());
  REQUIRE(plan.skipped.size() == 1);
  CHECK(plan.skipped[0].reason == "no permission to read it");
  CHECK(plan.sources == 7);
}

TEST_CASE("a plan has the same classes, splits and angles as the cut") {
  const TempDir dir;
  CutOptions options = test::small_cut(dir, "cut.frag");
  options.recipe.group = "/(.)";
  test::write_image_set(options.images, 3, 9, 110, 70);
  const Plan plan = plan_folder(options.images, options.recipe);
  cut(options);
  const DatasetFolder folder(options.dataset);
  std::map<std::string, std::uint64_t> splits, classes;
  for (const Source& source : folder.catalog().sources()) {
    splits[source.split] += source.fragments;
    classes[folder.catalog().classes()[source.class_number]] += source.fragments;
  }
  CHECK(plan.fragments == folder.catalog().fragments());
  CHECK(plan.split_problem.empty());
  REQUIRE(plan.splits.size() == splits.size());
  for (const auto& [name, split] : plan.splits) CHECK(split.fragments == splits.at(name));
  for (const auto& [name, planned] : plan.classes) CHECK(planned.fragments == classes.at(name));
  std::uint64_t by_angle = 0;
  for (const PlannedAngle& angle : plan.angles) by_angle += angle.fragments;
  CHECK(by_angle == plan.fragments);
}

TEST_CASE("a plan reports why a split is impossible") {
  const TempDir dir;
  test::write_image_set(dir.path(), 2, 1, 100, 80);
  Recipe recipe = test::small_recipe();
  recipe.split = "3 folds";
  const Plan plan = plan_folder(dir.path(), recipe);
  CHECK_THAT(plan.split_problem, Catch::Contains("2 specimens for 3 splits"));
  CHECK(plan.splits.empty());
  CHECK(plan.fragments > 0);
}

TEST_CASE("a plan states the share of pixels that each fit covers") {
  Recipe recipe = test::small_recipe();
  recipe.angles = "0:330:30";
  const Plan plan = plan_size(100, 80, 3, recipe);
  REQUIRE(plan.sizes.size() == 1);
  CHECK(plan.sizes[0].sources == 3);
  REQUIRE(plan.sizes[0].coverage.size() == 3);
  for (const PlannedCoverage& fit : plan.sizes[0].coverage) {
    CHECK(fit.turned >= fit.upright);
    CHECK(fit.turned <= 1);
    CHECK(fit.upright > 0.8);
  }
}

TEST_CASE("a plan for a size alone has neither encoded sizes nor times") {
  CHECK_FALSE(plan_size(100, 80, 3, test::small_recipe()).cost);
}

TEST_CASE("the planned size of raw shards is what pack writes") {
  const TempDir dir;
  CutOptions options = test::small_cut(dir, "cut.frag");
  test::write_image_set(options.images, 2, 4, 110, 70);
  const Plan plan = plan_folder(options.images, options.recipe);
  REQUIRE(plan.cost);
  cut(options);
  PackOptions packing;
  packing.dataset = options.dataset;
  packing.folder = dir / "shards";
  packing.format = SampleFormat::raw;
  pack(packing);
  std::uint64_t written = 0;
  for (const auto& entry : std::filesystem::directory_iterator(packing.folder)) {
    if (entry.path().extension() == ".tar") written += entry.file_size();
  }
  std::map<std::string, std::uint64_t> bytes;
  for (const PlannedExport& one : plan.cost->exports) bytes[one.name] = one.bytes;
  CHECK(bytes.size() == 4);
  CHECK(static_cast<double>(bytes.at("raw")) == Approx(static_cast<double>(written)).epsilon(0.01));
  CHECK(bytes.at("coordinates") < bytes.at("raw"));
}

TEST_CASE("a plan marks its counts as upper bounds if fragments are left out by content") {
  Recipe recipe = test::small_recipe();
  CHECK_FALSE(plan_size(100, 80, 1, recipe).upper_bounds);
  recipe.min_detail = 5;
  CHECK(plan_size(100, 80, 1, recipe).upper_bounds);
}
