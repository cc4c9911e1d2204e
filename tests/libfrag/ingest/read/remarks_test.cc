// SPDX-License-Identifier: Apache-2.0
//
// What a cut decides and says about scale, and about parts of an image that are not the specimen.
#include <catch2/catch.hpp>
#include <cstring>

#include "libfrag/base/notice.h"
#include "libfrag/base/text.h"
#include "libfrag/image/encode.h"
#include "libfrag/ingest/cut/cut.h"
#include "libfrag/ingest/cut/plan.h"
#include "libfrag/ingest/read/examine.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::test;

namespace {

std::string tiff_at_scale(const std::string& micrometres) {
  const std::string pixels = "<Pixels PhysicalSizeX=\"" + micrometres + "\"/>";
  return tiff_of(
      {{.width = 64, .height = 64, .description = "<OME><Image>" + pixels + "</Image></OME>"}});
}

Recipe upright_tiles(const std::string& more = "") {
  return parse_recipe("tile = 32\noverlap = 0\nangles = 0\nsplit = 'train'\n" + more, "recipe");
}

std::string notes_of_cut(const TempDir& dir, const Recipe& recipe) {
  CutOptions options = small_cut(dir);
  options.recipe = recipe;
  options.on_existing = OnExisting::replace;
  return join(cut(options).notes, "\n");
}

void paint_box(Image& image, const Box& box, int level) {
  for (std::int64_t y = box.y; y < box.y + box.height; ++y)
    std::memset(image.row(y) + box.x, level, static_cast<std::size_t>(box.width));
}

Image empty_glass(int level = 235) {
  Image image(256, 256, 1);
  paint_box(image, {0, 0, 256, 256}, level);
  return image;
}

// The numbers of the kept fragments, of 8 x 8.
std::vector<std::size_t> foreground_of(const Image& image, Decoder decoder = kNewestDecoder) {
  const Recipe recipe = upright_tiles("min_foreground = 0.5");
  const std::vector<Angle> angles = recipe.make_angles();
  const ImageFile file = ImageFile::from_bytes(encode_png(image), {}, decoder);
  const std::vector<bool> bits = examine_page(file, {}, 0, {recipe, angles}).kept.at(0).bits;
  std::vector<std::size_t> kept;
  for (std::size_t i = 0; i < bits.size(); ++i) {
    if (bits[i]) kept.push_back(i);
  }
  return kept;
}

}  // namespace

TEST_CASE("classes at different magnifications are named, unless they are scaled") {
  const TempDir dir;
  write_text(dir / "images/ill/1.tif", tiff_at_scale("0.25"));
  write_text(dir / "images/well/1.tif", tiff_at_scale("0.5"));
  const auto names_classes = Catch::Contains(R"(class "ill" has 0.25 and class "well" 0.5)");
  CHECK_THAT(notes_of_cut(dir, upright_tiles()), names_classes);
  CHECK_THAT(join(texts_of(plan_folder(dir / "images", upright_tiles()).notes), "\n"),
             names_classes);
  CHECK(notes_of_cut(dir, upright_tiles("micrometres_per_pixel = 0.5")).empty());
  write_text(dir / "images/ill/2.tif", tiff_at_scale("0.5"));
  CHECK_THAT(notes_of_cut(dir, upright_tiles()),
             Catch::Contains("0.25 to 0.5 micrometres") && !Catch::Contains("scale alone"));
}

TEST_CASE("the table's pixel size overrules the file's from decoder 3 on") {
  const Recipe recipe = upright_tiles("micrometres_per_pixel = 0.5");
  const std::vector<Angle> angles = recipe.make_angles();
  LabelledFile entry;
  entry.micrometres_per_pixel = 1;
  const auto width = [&](Decoder decoder) {
    const ImageFile file = ImageFile::from_bytes(tiff_at_scale("0.25"), {}, decoder);
    return examine_page(file, entry, 0, {recipe, angles}).row.width;
  };
  CHECK(width(Decoder::v3) == 128);
  CHECK(width(Decoder::v2) == 32);
}

TEST_CASE("a note gives both pixel sizes if table and file disagree") {
  const TempDir dir;
  write_text(dir / "images/1.tif", tiff_at_scale("0.2521"));
  const Recipe recipe = upright_tiles("labels = 'labels.csv'");
  write_text(dir / "images/labels.csv", "path,class,mpp\n1.tif,a,0.25\n");
  CHECK_THAT(notes_of_cut(dir, recipe), !Catch::Contains("overrules"));
  write_text(dir / "images/labels.csv", "path,class,mpp\n1.tif,a,0.5\n");
  CHECK_THAT(notes_of_cut(dir, recipe),
             Catch::Contains("the table has 0.5 micrometres per pixel, the file 0.252"));
}

TEST_CASE("black unscanned areas are background from decoder 3 on") {
  const Box black = GENERATE(Box{0, 0, 97, 256}, Box{32, 128, 64, 96}, Box{0, 0, 128, 256});
  Image image = empty_glass();
  paint_box(image, {128, 64, 64, 32}, 160);
  paint_box(image, black, GENERATE(0, 3));
  CHECK(foreground_of(image) == std::vector<std::size_t>{20, 21});
  CHECK(foreground_of(image, Decoder::v2).size() >= 6);
}

TEST_CASE("a black specimen stays foreground") {
  Image on_glass = empty_glass();
  paint_box(on_glass, {128, 64, 64, 32}, 0);
  CHECK(foreground_of(on_glass) == std::vector<std::size_t>{20, 21});
  Image drawing = empty_glass(255);
  paint_box(drawing, {0, 0, 64, 32}, 0);
  CHECK(foreground_of(drawing) == std::vector<std::size_t>{0, 1});
}
