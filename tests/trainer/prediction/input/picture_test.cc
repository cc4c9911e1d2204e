// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/input/picture.h"

#include "libfrag/base/text.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/image/draw.h"
#include "libfrag/image/pixel_digest.h"
#include "libfrag/image/pyramid.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/support.h"
#include "trainer/data/settings/model_card.h"
#include "trainer/prediction/input/open_pictures.h"

using namespace frag;
using namespace frag::trainer;

namespace {

constexpr std::uint32_t kEdge = 64;

// 12-bit samples of a camera in a 16-bit file.
test::TiffPage camera_page(std::uint32_t channels) {
  std::string bytes;
  for (std::uint32_t i = 0; i < kEdge * kEdge * channels; ++i) {
    const std::uint32_t value = i * 37 % 4096;
    bytes += {static_cast<char>(value), static_cast<char>(value >> 8)};
  }
  return {.width = kEdge, .height = kEdge, .pixels = bytes, .bits = 16, .samples = channels};
}

std::string pixels_of(const std::string& file, const PictureRules& rules) {
  std::string digest;
  open_pictures(file, rules)
      ->read(
          0, [&](const Picture& picture) { digest = pixel_digest(*picture.pixels->whole); },
          [](const std::string& name, const Notice& why) { FAIL(name << ": " << why.text()); });
  return digest;
}

// The rules of a network that was trained on tiles of 64 px with pixels of 0.5 micrometres.
PictureRules trained_rules(const std::string& keys = "") {
  const Recipe recipe = parse_recipe("tile = 64\n" + keys, "recipe");
  return {.recipe = recipe,
          .trained = {.tile = 64, .recipe = recipe, .pixel_sizes = PixelSizes{0.5, 0.5, 0.5}}};
}

struct FirstPicture {
  std::int64_t width = 0;
  std::vector<std::uint64_t> tiles;
  std::string said;  // its remarks, or why it was left out
};

FirstPicture first_picture(const std::string& place, const PictureRules& rules) {
  FirstPicture first;
  const auto take = [&first](const Picture& picture) {
    first = {picture.tiling.width(), picture.tiles, ""};
    for (const PictureRemark& remark : picture.remarks)
      first.said += (remark.warns ? "warning: " : "note: ") + remark.notice.text() + "\n";
  };
  open_pictures(place, rules)->read(0, take, [&first](const std::string&, const Notice& why) {
    first.said = why.text();
  });
  return first;
}

void write_slide(const std::filesystem::path& file, double pixel_size) {
  std::filesystem::create_directories(file.parent_path());
  write_ome_tiff(file, "slide", 400, 300, pixel_size, [](const Box& box) {
    return Canvas(box.width, box.height, kPaper).image().clone();
  });
}

}  // namespace

TEST_CASE("a new image gets the pixels that `frag cut` gave to the training images") {
  const auto [channels, recipe] = GENERATE(table<std::uint32_t, std::string>(
      {{1, "contrast = 'stretch'"}, {5, "channels = [0, 2]"}, {5, "channels = 3\nbits = 16"}}));
  const test::TempDir dir;
  const std::string file = dir / "images/a/1.tif";
  test::write_text(file, test::tiff_of({camera_page(channels)}));
  CutOptions options;
  options.images = dir / "images";
  options.dataset = dir / "dataset";
  options.recipe = parse_recipe("fit = 'whole'\nsplit = 'train'\n" + recipe, "recipe");
  cut(options);
  const DatasetFolder dataset(options.dataset);
  const Json json = to_json(ModelCard{.model = "small",
                                      .classes = {"a", "b"},
                                      .mean = {1},
                                      .deviation = {1},
                                      .recipe = recipe_of_fragments(dataset.catalog().recipe()),
                                      .decoder = dataset.catalog().decoder()});
  const ModelCard card = model_card_from_json(json, "card");
  INFO(recipe);
  CHECK(pixels_of(file, {.recipe = *card.recipe, .decoder = card.decoder}) ==
        dataset.catalog().sources()[0].pixels);
}

TEST_CASE("networks of 0.1.0 see images as they were decoded then") {
  const test::TempDir dir;
  const std::string file = dir / "1.tif";
  test::write_text(file, test::tiff_of({camera_page(1)}));
  const Recipe recipe = parse_recipe("fit = 'whole'\ncontrast = 'stretch'", "recipe");
  CHECK(pixels_of(file, {.recipe = recipe, .decoder = Decoder::v1}) !=
        pixels_of(file, {.recipe = recipe, .decoder = Decoder::v2}));
}

TEST_CASE("an image knows where it lies in its file, at any level and scale") {
  const auto [recipe, x, factor] = GENERATE(
      table<std::string, double, double>({{"crop = 'left=20'", 20, 1},
                                          {"level = 1\ncrop = 'left=20'", 40, 2},
                                          {"level = 1\nmicrometres_per_pixel = 2", 0, 4}}));
  const test::TempDir dir;
  const std::string file = dir / "slide.ome.tif";
  write_ome_tiff(file, "slide", 1200, 800, 0.5, [](const Box& box) {
    return Canvas(box.width, box.height, kPaper).image().clone();
  });
  Footprint found;
  open_pictures(file, {.recipe = parse_recipe("tile = 64\n" + recipe, "recipe")})
      ->read(
          0, [&](const Picture& picture) { found = picture.footprint.value(); },
          [](const std::string& name, const Notice& why) { FAIL(name << ": " << why.text()); });
  INFO(recipe);
  CHECK((found.x == x && found.y == 0));
  CHECK((found.pixel_width == factor && found.pixel_height == factor));
  CHECK(found.micrometres_per_pixel == 0.5 * factor);
}

TEST_CASE("an image is scaled to the pixel size in training, as a file and in a dataset") {
  const test::TempDir dir;
  const std::string file = dir / "images/a/slide.ome.tif";
  write_slide(file, 0.25);
  CutOptions options = test::small_cut(dir);
  options.recipe.split = "train";
  options.storage = GENERATE(Storage::copy, Storage::strip);
  cut(options);
  CHECK(DatasetFolder(options.dataset).catalog().sources()[0].micrometres_per_pixel == 0.25);
  PictureRules rules = trained_rules();
  const FirstPicture as_file = first_picture(file, rules);
  CHECK(as_file.width == 200);
  CHECK_THAT(as_file.said, Catch::StartsWith("note: the pixel size is 0.25"));
  const FirstPicture as_source = first_picture(options.dataset, rules);
  CHECK(as_source.tiles == as_file.tiles);
  CHECK_THAT(as_source.said, Catch::Contains("tile 64") && !Catch::Contains("warning"));

  rules.as_cut = true;
  CHECK(first_picture(options.dataset, rules).width == 400);
  CHECK_THAT(first_picture(options.dataset, rules).said, Catch::Contains("warning: fragments are"));
  rules.pixel_size = 1;
  CHECK(first_picture(file, rules).width == 800);
  rules.pixel_size = 50;
  CHECK_THAT(first_picture(file, rules).said, Catch::StartsWith("warning"));
}

TEST_CASE("an image without a pixel size can be told one") {
  const test::TempDir dir;
  const std::string file = dir / "1.png";
  test::write_png(file, test::noise_image(200, 200, 1, 1));
  CHECK_THAT(first_picture(file, trained_rules()).said, Catch::Contains("--pixel-size"));
  PictureRules rules = trained_rules("micrometres_per_pixel = 0.5");
  CHECK(first_picture(file, rules).tiles.empty());
  CHECK_THAT(first_picture(file, rules).said, Catch::Contains("--pixel-size"));
  rules.pixel_size = 0.25;
  CHECK(first_picture(file, rules).width == 100);
}

TEST_CASE("background does not vote in a dataset with masks") {
  const test::TempDir dir;
  Image image = test::noise_image(256, 64, 1, 1), mask(256, 64, 1);
  for (std::int64_t y = 0; y < 64; ++y) {
    std::fill_n(image.row(y) + 128, 128, 250);
    std::fill_n(mask.row(y), 256, 0);
    std::fill_n(mask.row(y), 64, 100);
  }
  test::write_png(dir / "images/1.png", image);
  test::write_png(dir / "masks/1.png", mask);
  CutOptions options = test::small_cut(dir);
  options.recipe = parse_recipe(
      "tile = 32\nangles = 0\nmin_detail = 4\nsplit = 'train'\n"
      "labels = { from = 'mask', mask = '../masks/{stem}.png', values = { a = 100 } }",
      "recipe");
  cut(options);
  const Recipe recipe = recipe_of_fragments(options.recipe);
  const PictureRules rules{.recipe = recipe, .trained = {.tile = 32, .recipe = recipe}};
  const FirstPicture as_file = first_picture(dir / "images/1.png", rules);
  CHECK(as_file.tiles.size() == 24);
  CHECK(first_picture(options.dataset, rules).tiles == as_file.tiles);
}

TEST_CASE("whatever may be an image in a folder is read or named") {
  const test::TempDir dir;
  for (const char* name : {"new/day/a.png", "new/day/b.map.png", "new/.c.png", "far/d.png"})
    test::write_png(dir / name, test::noise_image(64, 64, 1, 1));
  for (const char* name : {"new/e.CR2", "new/notes.txt", "new/.DS_Store"})
    test::write_text(dir / name, "text");
  std::filesystem::create_symlink(dir / "far", dir / "new/day/linked");
  std::filesystem::create_symlink(dir / "nowhere", dir / "new/gone.png");
  const auto pictures = open_pictures(dir / "new", trained_rules());
  CHECK(pictures->size() == 1);
  std::vector<std::string> names;
  for (const auto& [name, reason] : pictures->ignored()) names.push_back(name);
  CHECK(join(names, " ") == "day/b.map.png e.CR2 .c.png day/linked gone.png");
}

TEST_CASE("a dataset keeps its scale if the weights have no pixel size") {
  const test::TempDir dir;
  write_slide(dir / "images/a/slide.ome.tif", 0.25);
  CutOptions options = test::small_cut(dir);
  options.recipe.split = "train";
  options.recipe.micrometres_per_pixel = 1;
  cut(options);
  PictureRules rules = trained_rules();
  CHECK(first_picture(options.dataset, rules).width == 200);
  rules.trained.pixel_sizes.reset();
  CHECK(first_picture(options.dataset, rules).width == 100);
}
