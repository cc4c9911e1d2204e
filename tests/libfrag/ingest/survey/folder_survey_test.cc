// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/folder_survey.h"

#include <catch2/catch.hpp>
#include <cmath>
#include <set>

#include "frag/cut.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/recipe/recipe_toml.h"
#include "libfrag/dataset/recipe/round_field.h"
#include "libfrag/image/resize.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::test;
using Catch::Contains;

namespace {

template <class Level>
Image repainted(Image image, const Level& level) {
  for (int y = 0; y < image.height(); ++y) {
    for (int x = 0; x < image.width(); ++x)
      image.row(y)[x] = static_cast<std::uint8_t>(level(x, y, image.row(y)[x]));
  }
  return image;
}

Image mask_of(Image image) {
  return repainted(std::move(image), [](int, int, int level) { return level > 128 ? 255 : 0; });
}

Image through_eyepiece(int radius) {
  return repainted(noise_image(320, 240, 1, 1), [radius](int x, int y, int level) {
    return std::hypot(x - 150, y - 125) < radius ? 140 + level / 4 : 8 + level / 64;
  });
}

// Channel c has `low` + 1000 c in its first pixel, and 100 more in the others.
std::string deep_dyes(int dyes, int low) {
  std::vector<TiffPage> pages;
  for (int c = 0; c < dyes; ++c) {
    Image image(8, 8, 1, 16);
    for (int i = 0; i < 64; ++i)
      image.row16(i / 8)[i % 8] = static_cast<std::uint16_t>(low + 1000 * c + (i > 0 ? 100 : 0));
    pages.push_back({.width = 8, .height = 8, .pixels = image.packed(), .bits = 16});
  }
  pages[0].description =
      "<OME><Image><Pixels SizeC=\"" + std::to_string(dyes) + "\"/></Image></OME>";
  return tiff_of(pages);
}

CutRequest surveyed_whole(const TempDir& dir) {
  return {.images = dir / "images",
          .dataset = dir / "set",
          .keys = {{"fit", "whole"}, {"split", "train"}}};
}

std::string proposed(const TempDir& dir, const std::string& stated = "") {
  return options_text({}, survey_folder(dir / "images", AskedRecipe::of_toml(stated),
                                        {.pixels = PixelScope{.blends_dyes = true}})
                              .keys());
}

}  // namespace

TEST_CASE("masks and thumbnails are left out, whatever they are called") {
  using Layout = std::tuple<std::string, std::string, bool>;
  const auto [image, other, is_mask] =
      GENERATE(Layout{"{dir}/{name}", "{dir}/{stem}_mask.png", true},
               Layout{"images/{dir}/{name}", "gt/{dir}/{name}", true},
               Layout{"{dir}/raw_{name}", "{dir}/umriss_{name}", true},
               Layout{"{dir}/{stem}/{name}", "{dir}/{stem}/masks/x99.png", true},
               Layout{"{dir}/{name}", "{dir}/klein/{name}", false},
               Layout{"{dir}/{name}", "thumbs/{dir}_{name}", false},
               Layout{"{dir}/{name}", "maps/{dir}{name}.map.png", false});
  CAPTURE(other);
  const TempDir dir;
  std::uint64_t seed = 0;
  for (const char* name : {"a/1.png", "a/2.png", "b/1.png", "b/2.png"}) {
    const Image pixels = noise_image(64, 64, 1, ++seed);
    write_png(dir / "images" / sidecar_name(image, name), pixels);
    write_png(dir / "images" / sidecar_name(other, name),
              is_mask ? mask_of(pixels.clone()) : resize_area(pixels, 32, 32));
  }
  CutRequest request = surveyed_whole(dir);
  const CutResult result = cut(request);
  CHECK(result.sources == 4);
  CHECK_THAT(join(result.notes, "\n"), Contains("4 files") && Contains("--exclude"));
  CHECK(join(DatasetFolder(request.dataset).catalog().classes(), " ") == "a b");
  request.survey = false;
  request.dataset = dir / "literal";
  CHECK(cut(request).sources == 8);
  CHECK(proposed(dir, "exclude = ''\nlabels = 'folder'").empty());
}

TEST_CASE("a name alone makes no mask, and pixels alone make none either") {
  const TempDir dir;
  std::uint64_t seed = 0;
  for (const char* name : {"1.png", "2.png", "3.png"}) {
    for (const char* folder : {"mask", "thumb", "plain"})
      write_png(dir / "images/set" / folder / name, noise_image(64, 64, 1, ++seed));
    write_png(dir / "images/set/print" / name, mask_of(noise_image(64, 64, 1, ++seed)));
  }
  CHECK(cut(surveyed_whole(dir)).sources == 12);
}

TEST_CASE("a small class is no thumbnail for having their word, nor for its name and size") {
  const TempDir dir;
  for (std::uint64_t i = 0; i < 10; ++i) {
    const std::string name = std::to_string(i);
    const Image pixels = noise_image(64, 64, 1, i);
    write_png(dir / "images/a" / (name + ".png"), pixels);
    write_png(dir / "images/a" / (name + "_s.png"), resize_area(pixels, 32, 32));
  }
  write_png(dir / "images/z/99_s.png", noise_image(32, 32, 1, 99));
  write_png(dir / "images/overview/1.png", noise_image(32, 32, 1, 98));
  CHECK_THAT(join(cut(surveyed_whole(dir)).notes, "\n"), Contains("not in every folder"));
  CHECK(join(DatasetFolder(dir / "set").catalog().classes(), " ") == "a overview z");
}

TEST_CASE("the range holds a small, bright class, and a cut names images beyond it") {
  const TempDir dir;
  for (int i = 0; i < 130; ++i)
    write_text(dir / "images/a" / (std::to_string(i) + ".tif"), deep_dyes(1, 100));
  write_text(dir / "images/z/1.tif", deep_dyes(1, 3000));
  CHECK(proposed(dir) == " --range 100:3100");
  CutRequest request = surveyed_whole(dir);
  request.keys.emplace_back("range", "0:1000");
  CHECK_THAT(join(cut(request).notes, "\n"), Contains("1 image is partly white"));
}

TEST_CASE("the images of the test split have no say in the range") {
  const TempDir dir;
  for (const std::string name : {"a/1.tif", "b/1.tif"}) {
    write_text(dir / "images/train" / name, deep_dyes(1, 100));
    write_text(dir / "images/test" / name, deep_dyes(1, 3000));
  }
  CHECK_THAT(proposed(dir), Contains("--range 100:200"));
}

TEST_CASE("a survey that finds no masks names the files, and a pattern if one works") {
  const TempDir dir;
  const auto question = [&] {
    const FolderSurvey survey =
        survey_folder(dir / "images", AskedRecipe({}, {}),
                      {.labels = {.masks = MaskSearch::always, .trains = true}});
    const Error error = error_of([&] { survey.require_clear(""); });
    CHECK(error.code() == Errc::usage);
    CHECK(error.notice().kind == "no_masks");
    return std::string(error.what());
  };
  for (std::uint64_t i = 0; i < 5; ++i)
    write_png(dir / "images" / ("case-" + std::to_string(i)) / "original.png",
              noise_image(64, 64, 1, i));
  CHECK_THAT(question(), Contains("5 images, such as case-0/original.png"));
  for (int i = 0; i < 5; ++i) {
    for (const int side : {0, 1}) {
      const auto paint = [=](int x, int y, int) { return x / 32 == side && y > 8 * i ? 255 : 0; };
      write_png(dir / "images" / ("case-" + std::to_string(i)) /
                    (side == 0 ? "mask_left.png" : "mask_right.png"),
                repainted(Image(64, 64, 1), paint));
    }
  }
  CHECK_THAT(question(), Contains("--labels '{dir}/mask_left.png|{dir}/mask_right.png'"));
}

TEST_CASE("round shapes in one class only are no field of view") {
  const TempDir dir;
  write_png(dir / "images/a/1.png", through_eyepiece(110));
  write_png(dir / "images/b/1.png", noise_image(320, 240, 1, 2));
  CHECK(proposed(dir).empty());
}

TEST_CASE("a surveyed cut keeps the specimens that a column names in one split") {
  const TempDir dir;
  std::string table = "path,class,remark\n";
  for (int i = 0; i < 36; ++i) {
    const std::string name = std::to_string(i) + ".png";
    const auto lit = [i](int, int, int level) { return i % 6 * 20 + level / (2 + i % 6); };
    write_png(dir / "images" / name, repainted(noise_image(32, 32, 1, i), lit));
    table += name + "," + "ab"[i % 2] + "," + "uvwxyz"[i % 6] + "\n";
  }
  write_text(dir / "images/labels.csv", table);
  CutRequest request = surveyed_whole(dir);
  request.keys = {{"fit", "whole"}, {"split", "3 folds"}, {"labels", "labels.csv"}};
  const CutResult result = cut(request);
  CHECK_THAT(result.specimens, Contains("from the column \"remark\""));
  CHECK_THAT(join(result.notes, "\n"), !Contains("is not used"));
  const DatasetFolder folder(request.dataset);
  CHECK(folder.catalog().id() == result.id);
  std::set<std::pair<int, std::string>> places;
  for (const Source& source : folder.catalog().sources())
    places.emplace(std::stoi(source.name) % 6, source.split);
  CHECK(places.size() == 6);
}

TEST_CASE("a mask of a small, soft spot is known by being the twin of a photograph") {
  const TempDir dir;
  const auto spot = [](int x, int y, int) {
    return std::max(0.0, 255 - 80 * std::hypot(x - 9, y - 9));
  };
  std::uint64_t seed = 0;
  for (const std::string name : {"a/1", "a/2", "b/1", "b/2"}) {
    write_text(
        dir / "images" / (name + ".tif"),
        tiff_of({{.width = 64, .height = 64, .pixels = noise_image(64, 64, 1, ++seed).packed()}}));
    write_png(dir / "images" / (name + ".png"), repainted(Image(64, 64, 1), spot));
  }
  write_png(dir / "images/figure.png", noise_image(64, 64, 1, 9));
  CHECK(cut(surveyed_whole(dir)).sources == 4);
}

TEST_CASE("a table in each folder of a split gives the classes") {
  const TempDir dir;
  std::uint64_t seed = 0;
  for (const char* name : {"test/1.png", "test/2.png", "train/1.png", "train/2.png"})
    write_png(dir / "images" / name, noise_image(16, 16, 1, ++seed));
  write_text(dir / "images/test/_classes.csv", "filename,class\n1.png,b\n");
  write_text(dir / "images/train/_classes.csv", "filename,class\n1.png,a\n2.png,b\n");
  CutRequest request = surveyed_whole(dir);
  request.keys.pop_back();
  CHECK_THAT(join(cut(request).notes, "\n"), Contains("no class to 1 image, for example test/2"));
  const DatasetFolder folder(request.dataset);
  std::string seen;
  for (const Source& source : folder.catalog().sources())
    seen += source.split + std::to_string(source.class_number) + " ";
  CHECK(seen == "test1 train0 train1 ");

  write_text(dir / "images/all.csv", "path,class\ntest/1.png,a\ntrain/1.png,b\n");
  const FolderSurvey survey = survey_folder(
      dir / "images", AskedRecipe({}, {{"labels", "all.csv"}}), {.unused = UnusedScope()});
  CHECK_THAT(survey.problem, Contains("all images are mixed"));
}

TEST_CASE("all images get one range, which added images keep") {
  const TempDir dir;
  write_text(dir / "images/a/1.tif", deep_dyes(1, 33000));
  write_text(dir / "images/b/1.tif", deep_dyes(1, 33155));
  CHECK(proposed(dir) == " --range 33000:33255");
  CHECK(proposed(dir, "contrast = 'stretch'").empty());
  CutRequest request = surveyed_whole(dir);
  request.storage = GENERATE(Storage::copy, Storage::strip);
  write_text(request.recipe = dir / "recipe.toml", "seed = 2");
  cut(request);
  write_text(dir / "images/b/2.tif", deep_dyes(1, 33200));
  cut(request);
  const DatasetFolder folder(request.dataset);
  CHECK(folder.open_source(0).whole().row(0)[1] == 100);
  CHECK(folder.open_source(1).whole().row(0)[0] == 155);
  CHECK(folder.open_source(2).whole().row(0)[0] == 200);
  CHECK(parse_recipe(to_toml(folder.catalog().recipe()), "") == folder.catalog().recipe());
}

TEST_CASE("all dyes are used, each with its range, and more than three are blended") {
  const TempDir dir;
  write_text(dir / "images/a/1.tif", deep_dyes(2, 0));
  CHECK(proposed(dir) == " --channels 0,1 --range 0:100,1000:1100");
  write_text(dir / "images/a/1.tif", deep_dyes(4, 0));
  CHECK_THAT(proposed(dir), Contains("--channels 0,1,2,3 --dyes blend"));
  CutRequest request = surveyed_whole(dir);
  request.keys.insert(request.keys.end(), {{"dyes", "blend"}, {"range", "3000:3100"}});
  cut(request);
  const Image blend = DatasetFolder(request.dataset).open_source(0).whole();
  CHECK(std::vector<int>(blend.row(0), blend.row(0) + 6) == std::vector{0, 0, 0, 255, 0, 255});
}

TEST_CASE("values of the survey's keys that cannot be meant are refused") {
  for (const char* toml :
       {"range = '9:3'", "range = '0:70000'", "range = '0:1,0:2'",
        "range = '0:9'\ncontrast = 'clahe'", "dyes = 'blend'\nbits = 16", "exclude = '('"})
    CHECK_THROWS_AS(parse_recipe(toml, "recipe"), Error);
}

TEST_CASE("the surround of a round field is not taken for the foreground") {
  const TempDir dir;
  const int radius = GENERATE(80, 110, 140, 175);
  write_png(dir / "images/a/1.png", through_eyepiece(radius));
  CutRequest request = surveyed_whole(dir);
  request.keys.emplace_back("min_foreground", "0.1");
  cut(request);
  const std::string pixels = DatasetFolder(request.dataset).open_source(0).whole().packed();
  CHECK(std::ranges::all_of(pixels, [](unsigned char level) { return level >= 140; }));
  CHECK(std::ssize(pixels) > radius * radius * 3 / 2);
}

TEST_CASE("other shapes are no round field") {
  CHECK_FALSE(box_in_round_field(through_eyepiece(40)));
  CHECK_FALSE(box_in_round_field(noise_image(320, 240, 1, 1)));
  CHECK_FALSE(box_in_round_field(
      repainted(Image(320, 240, 1), [](int x, int, int) { return x > 40 && x < 280 ? 200 : 0; })));
}
