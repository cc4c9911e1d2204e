// SPDX-License-Identifier: Apache-2.0
//
// Pixels of fragments: crop, scale, contrast, channels and bits; what is left out; large sources.
#include <catch2/catch.hpp>
#include <cstring>

#include "libfrag/base/file.h"
#include "libfrag/base/random.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/export/threads.h"
#include "libfrag/image/contrast.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/pixel_digest.h"
#include "libfrag/image/resize.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/support.h"

using namespace frag;
using frag::test::error_of;
using frag::test::small_cut;
using frag::test::TempDir;

namespace {

// Noise between two levels, so that contrast has an effect; the left half is flat like background.
Image half_empty(std::int64_t width, std::int64_t height, std::int64_t channels,
                 std::uint64_t seed) {
  Image image = test::noise_image(width, height, channels, seed);
  for (std::int64_t y = 0; y < height; ++y) {
    for (std::int64_t i = 0; i < width * channels; ++i) {
      auto& sample = image.row(y)[i];
      sample = static_cast<std::uint8_t>(i < width * channels / 2 ? 235 : 60 + sample / 3);
    }
  }
  return image;
}

// Writes "images" with four images of each of two classes.
void write_pictures(const TempDir& dir, std::int64_t channels = 1) {
  for (int i = 0; i < 8; ++i) {
    test::write_png(
        dir / ("images/class" + std::to_string(i / 4) + "/" + std::to_string(i % 4) + ".png"),
        half_empty(160, 120, channels, static_cast<std::uint64_t>(i)));
  }
}

CutOptions with_recipe(const TempDir& dir, const std::string& recipe,
                       const std::string& name = "dataset") {
  CutOptions options = small_cut(dir, name);
  options.recipe = parse_recipe("split = '50/50'\n" + recipe, "recipe");
  if (recipe.find("tile") == std::string::npos) options.recipe.tile = 32;
  if (recipe.find("angles") == std::string::npos) options.recipe.angles = "0,30,90";
  return options;
}

void require_equal_files(const std::filesystem::path& a, const std::filesystem::path& b) {
  const std::string sums = read_file(a / kSumsFile);
  REQUIRE(sums == read_file(b / kSumsFile));
  for (const char* name : {kDatasetFile, kSourcesFile})
    REQUIRE(read_file(a / name) == read_file(b / name));
}

}  // namespace

TEST_CASE("one thread and eight give the same bytes with detail, masks and stretching") {
  const std::string recipe = GENERATE(
      as<std::string>{}, "min_detail = 3", "contrast = 'stretch'", "min_foreground = 0.3",
      "min_detail = 2\ncontrast = 'stretch'\nchannels = 'gray'\ncrop = { bottom = 8 }",
      "[labels]\nfrom = 'mask'\nmask = 'masks/{dir}-{stem}.png'\nvalues = { a = 235, b = 80 }");
  const TempDir dir;
  write_pictures(dir);
  if (recipe.find("mask") != std::string::npos) {
    for (int i = 0; i < 8; ++i) {
      Image mask(160, 120, 1);
      for (std::int64_t y = 0; y < 120; ++y)
        std::memset(mask.row(y), y < 20 + i * 10 ? 235 : 80, 160);
      test::write_png(dir / ("images/masks/class" + std::to_string(i / 4) + "-" +
                             std::to_string(i % 4) + ".png"),
                      mask);
    }
  }
  INFO(recipe);
  for (const int threads : {1, 8}) {
    const ThreadLimit limit(threads);
    cut(with_recipe(dir, recipe, std::to_string(threads)));
  }
  require_equal_files(dir / "1", dir / "8");
}

TEST_CASE("reading sources by region gives the same bytes and fragments") {
  const std::string recipe =
      GENERATE(as<std::string>{}, "", "contrast = 'stretch'\nmin_detail = 3",
               "crop = { left = 3, top = 70, right = 2 }\nchannels = 'gray'");
  const TempDir dir;
  std::filesystem::create_directories(dir / "images" / "a");
  for (const char* name : {"1.svs", "2.svs"})
    test::write_text(dir / "images" / "a" / name, test::tissue_slide());
  CutOptions options = with_recipe(dir, "tile = 256\nstride = 300\n" + recipe, "whole");
  cut(options);
  options.dataset = dir / "regions";
  options.whole_bytes = 1 << 20;
  cut(options);
  require_equal_files(dir / "whole", dir / "regions");
  const DatasetFolder whole(dir / "whole"), regions(dir / "regions", 1 << 20);
  REQUIRE(regions.open_source(0).by_region());
  regions.verify_pixels(0);
  FragmentRenderer a(whole), b(regions);
  for (FragmentId id = 0; id < whole.catalog().fragments(); id += 3)
    REQUIRE(pixel_digest(a.render(id)) == pixel_digest(b.render(id)));
}

TEST_CASE("a crop removes its margins before anything else") {
  const TempDir dir;
  write_pictures(dir);
  cut(with_recipe(dir, "crop = { left = 5, top = 7, right = 11, bottom = 20 }"));
  const DatasetFolder folder(dir / "dataset");
  const Image expected = test::crop(half_empty(160, 120, 1, 0), {5, 7, 144, 93});
  CHECK(pixel_digest(folder.decode_source(0)) == pixel_digest(expected));
}

TEST_CASE("a crop that leaves nothing is reported with the image's size") {
  const TempDir dir;
  write_pictures(dir);
  const Error error = error_of([&] { cut(with_recipe(dir, "crop = { left = 160 }")); });
  CHECK(std::string(error.what()).find("the crop removes all of its 160x120 pixels") !=
        std::string::npos);
}

TEST_CASE("a cut measures a source with the same contrast as later reads") {
  const TempDir dir;
  write_pictures(dir);
  const auto plain = [] { return half_empty(160, 120, 1, 0); };
  cut(with_recipe(dir, "contrast = 'equalise'", "equalise"));
  Image expected = plain();
  equalise(expected);
  CHECK(pixel_digest(DatasetFolder(dir / "equalise").decode_source(0)) == pixel_digest(expected));
  cut(with_recipe(dir, "contrast = 'clahe'", "clahe"));
  expected = plain();
  clahe(expected);
  CHECK(pixel_digest(DatasetFolder(dir / "clahe").decode_source(0)) == pixel_digest(expected));
  cut(with_recipe(dir, "contrast = 'stretch'", "stretch"));
  const DatasetFolder folder(dir / "stretch");
  const Source row = folder.catalog().sources()[0];
  REQUIRE(row.stretch.size() == 1);
  const Stretch levels = row.stretch.front();
  CHECK(levels.low >= 60);
  CHECK(levels.high == 235);
  expected = plain();
  stretch_levels(expected, levels.low, levels.high);
  CHECK(pixel_digest(folder.decode_source(0)) == pixel_digest(expected));
}

TEST_CASE("a limited contrast stretches objects, but not the noise of an empty field") {
  const TempDir dir;
  // Stripes of the levels 10 and 13, so that all neighbours differ by 3.
  const auto field = [](std::uint8_t of_object) {
    Image image(160, 120, 1);
    for (std::int64_t y = 0; y < image.height(); ++y) {
      for (std::int64_t x = 0; x < image.width(); ++x)
        image.row(y)[x] = x < 20 && y < 20 ? of_object : static_cast<std::uint8_t>(10 + x % 2 * 3);
    }
    return image;
  };
  test::write_png(dir / "images/a/0.png", field(13));
  test::write_png(dir / "images/a/1.png", field(200));
  test::write_png(dir / "images/b/0.png", field(40));
  test::write_png(dir / "images/b/1.png", field(90));
  cut(with_recipe(dir, "contrast = 'limited'"));
  const DatasetFolder folder(dir / "dataset");
  std::vector<int> whites;
  for (const Source& row : folder.catalog().sources()) whites.push_back(row.stretch.at(0).high);
  CHECK(whites == std::vector{80, 200, 80, 90});
}

TEST_CASE("exactly the flat fragments are left out for too little detail") {
  const TempDir dir;
  write_pictures(dir);
  const CutResult result = cut(with_recipe(dir, "angles = 0\noverlap = 0\nmin_detail = 5"));
  const DatasetFolder folder(dir / "dataset");
  // Five columns of tiles: two of background, one half background, two of noise.
  std::string row;
  for (FragmentId id = 0; id < 5; ++id) row += folder.catalog().class_of(id) ? '#' : '.';
  CHECK(row == "..###");
  CHECK(result.left_out == 8 * 2 * 3);
  CHECK(result.fragments + result.left_out == folder.catalog().fragments());
}

TEST_CASE("background is left out by the foreground share of a fragment") {
  const TempDir dir;
  write_pictures(dir);
  cut(with_recipe(dir, "angles = 0\noverlap = 0\nmin_foreground = 0.6"));
  const DatasetFolder folder(dir / "dataset");
  std::string row;
  for (FragmentId id = 0; id < 5; ++id) row += folder.catalog().class_of(id) ? '#' : '.';
  CHECK(row == "...##");
}

TEST_CASE("whole images are resized, and each becomes one fragment") {
  const TempDir dir;
  write_pictures(dir, 3);
  cut(with_recipe(dir, "angles = 0\nfit = 'whole'\nresize = [40, 30]"));
  const DatasetFolder folder(dir / "dataset");
  CHECK(folder.catalog().fragments() == 8);
  FragmentRenderer renderer(folder);
  CHECK(pixel_digest(renderer.render(0)) ==
        pixel_digest(resize_area(half_empty(160, 120, 3, 0), 40, 30)));
}

TEST_CASE("16-bit sources keep their bits or become 8-bit, as the recipe says") {
  const TempDir dir;
  Image deep(96, 64, 1, 16);
  SplitMix64 random(3);
  for (std::int64_t y = 0; y < 64; ++y) {
    for (std::int64_t x = 0; x < 96; ++x) {
      const auto value = static_cast<std::uint16_t>(random.below(65536));
      std::memcpy(deep.row(y) + 2 * x, &value, 2);
    }
  }
  for (const char* name : {"images/a/1.png", "images/a/2.png"}) test::write_png(dir / name, deep);
  cut(with_recipe(dir, "bits = 16", "deep"));
  CHECK(pixel_digest(DatasetFolder(dir / "deep").decode_source(0)) == pixel_digest(deep));
  cut(with_recipe(dir, "", "shallow"));
  CHECK(DatasetFolder(dir / "shallow").decode_source(0).bits() == 8);
}

TEST_CASE("level and scale of a slide follow the recipe") {
  const TempDir dir;
  std::filesystem::create_directories(dir / "images" / "a");
  for (const char* name : {"1.svs", "2.svs"})
    test::write_text(dir / "images" / "a" / name, test::tissue_slide());
  cut(with_recipe(dir, "micrometres_per_pixel = 2"));
  const DatasetFolder folder(dir / "dataset");
  const Image small = folder.decode_source(0);
  CHECK(small.width() == 384);
  CHECK(small.height() == 256);
  REQUIRE(folder.catalog().shards().size() == 2);
  CHECK(folder.catalog().shards()[0].file == "store/00000.svs");
  CHECK(error_of([&] { cut(with_recipe(dir, "level = 7", "deeper")); }).code() == Errc::bad_input);
}
