// SPDX-License-Identifier: Apache-2.0
#include "trainer/predicting/picture.h"

#include "libfrag/cutting/cut.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/image/draw.h"
#include "libfrag/image/pixel_digest.h"
#include "libfrag/image/pyramid.h"
#include "tests/support/support.h"
#include "trainer/settings/model_card.h"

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
          [](const std::string& name, const std::string& why) { FAIL(name << ": " << why); });
  return digest;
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
          [](const std::string& name, const std::string& why) { FAIL(name << ": " << why); });
  INFO(recipe);
  CHECK((found.x == x && found.y == 0));
  CHECK((found.pixel_width == factor && found.pixel_height == factor));
  CHECK(found.micrometres_per_pixel == 0.5 * factor);
}
