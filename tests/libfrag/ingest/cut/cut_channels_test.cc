// SPDX-License-Identifier: Apache-2.0
//
// Sources of files with several channels, pages or 16 bits.
#include <catch2/catch.hpp>
#include <set>

#include "libfrag/dataset/folder.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/pixel_digest.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::test;

namespace {

constexpr std::uint32_t kSide = 128;

// Columns from 0 to `brightest`, as 16-bit samples of `channels` interleaved channels; each further
// channel is half as bright.
std::string ramp(std::uint32_t brightest, std::uint32_t channels = 1) {
  std::string bytes;
  for (std::uint32_t i = 0; i < kSide * kSide; ++i) {
    for (std::uint32_t channel = 0; channel < channels; ++channel) {
      const std::uint32_t value = i % kSide * brightest / (kSide - 1) >> channel;
      bytes.push_back(static_cast<char>(value));
      bytes.push_back(static_cast<char>(value >> 8));
    }
  }
  return bytes;
}

TiffPage camera(std::uint32_t samples = 1) {
  return {.width = kSide,
          .height = kSide,
          .pixels = ramp(4095, samples),
          .bits = 16,
          .samples = samples};
}

std::vector<TiffPage> two_dyes() {
  std::vector<TiffPage> pages(2, camera());
  pages[0].description =
      "<OME><Image><Pixels SizeC=\"2\"><Channel Name=\"DAPI\"/><Channel Name=\"GFP\"/></Pixels>"
      "</Image></OME>";
  pages[1].pixels = ramp(255);
  return pages;
}

// Cuts one file whole into DIR/NAME; the recipe is in TOML.
CutResult cut_file(const TempDir& dir, const std::vector<TiffPage>& pages,
                   const std::string& recipe, const std::string& name = "dataset",
                   Storage storage = Storage::copy) {
  write_text(dir / "images/a/1.tif", tiff_of(pages));
  CutOptions options;
  options.images = dir / "images";
  options.dataset = dir / name;
  options.recipe = parse_recipe("fit = 'whole'\nsplit = 'train'\n" + recipe, "recipe");
  options.storage = storage;
  return cut(options);
}

std::size_t levels_of(const Image& image, int channel = 0) {
  std::set<int> levels;
  const Image one = channel_of(image, channel);
  for (std::int64_t x = 0; x < one.width(); ++x) levels.insert(one.row(0)[x]);
  return levels.size();
}

Image first_source(const TempDir& dir, const std::string& name = "dataset") {
  return DatasetFolder(dir / name).open_source(0).whole();
}

}  // namespace

TEST_CASE("contrast is corrected before 16-bit samples become 8-bit") {
  const std::string contrast = GENERATE(as<std::string>{}, "stretch", "equalise", "clahe");
  const TempDir dir;
  cut_file(dir, {camera()}, "contrast = '" + contrast + "'");
  INFO(contrast);
  CHECK(first_source(dir).bits() == 8);
  CHECK(levels_of(first_source(dir)) >= 100);
}

TEST_CASE("contrast of 16-bit colours is corrected before they become 8-bit") {
  const TempDir dir;
  TiffPage colours = camera(3);
  colours.tags = {{262, 2}};  // RGB
  cut_file(dir, {colours}, "contrast = 'stretch'");
  const Image image = first_source(dir);
  REQUIRE(image.channels() == 3);
  CHECK(levels_of(image, 0) > 100);
  CHECK(levels_of(image, 1) > 60);
}

TEST_CASE("a note names 16-bit images that are nearly black in 8 bits") {
  const TempDir dir;
  const CutResult result = cut_file(dir, {camera()}, "");
  REQUIRE(result.notes.size() == 2);  // the other is about the single split
  CHECK(result.notes.back().find("1 image is nearly black") == 0);
}

TEST_CASE("a file with several channels is refused until some are picked") {
  const TempDir dir;
  const std::string why = error_of([&] { cut_file(dir, two_dyes(), ""); }).what();
  CHECK(why.find("it has 2 channels: 0 (DAPI), 1 (GFP); pick one") != std::string::npos);
  const std::string other = error_of([&] { cut_file(dir, two_dyes(), "channels = 2"); }).what();
  CHECK(other.find("there is no channel 2") != std::string::npos);
}

TEST_CASE("one picked channel is grey, and two are red and green") {
  const TempDir dir;
  cut_file(dir, two_dyes(), "channels = 1\nbits = 16", "one");
  CHECK(first_source(dir, "one").packed() == ramp(255));
  cut_file(dir, two_dyes(), "channels = [1, 0]", "two");
  const Image two = first_source(dir, "two");
  REQUIRE(two.channels() == 3);
  CHECK(two.row(0)[3 * (kSide - 1)] == 1);       // 255 of 65,535
  CHECK(two.row(0)[3 * (kSide - 1) + 1] == 16);  // 4,095
  CHECK(two.row(0)[3 * (kSide - 1) + 2] == 0);
}

TEST_CASE("interleaved channels are picked like those of separate pages") {
  const TempDir dir;
  cut_file(dir, {camera(5)}, "channels = 3\nbits = 16");
  CHECK(first_source(dir).row16(0)[kSide - 1] == 4095 >> 3);
}

TEST_CASE("picked channels have their own contrast, however the dataset stores them") {
  const std::string contrast = GENERATE(as<std::string>{}, "stretch", "equalise", "clahe");
  const TempDir dir;
  const std::string recipe = "channels = [0, 1]\ncontrast = '" + contrast + "'";
  cut_file(dir, two_dyes(), recipe, "copied");
  cut_file(dir, two_dyes(), recipe, "stripped", Storage::strip);
  cut_file(dir, two_dyes(), recipe, "in_place", Storage::in_place);
  const Image image = first_source(dir, "copied");
  INFO(contrast);
  CHECK(levels_of(image, 0) >= 100);
  CHECK(levels_of(image, 1) >= 100);
  CHECK(levels_of(image, 2) == 1);
  for (const char* name : {"copied", "stripped", "in_place"}) {
    const DatasetFolder folder(dir / name);
    CHECK(folder.catalog().sources()[0].pixels == pixel_digest(image));
    CHECK(pixel_digest(folder.open_source(0).whole()) == pixel_digest(image));
  }
}

TEST_CASE("thumbnails are not sources, and a note counts them") {
  const TempDir dir;
  const TiffPage thumbnail{.width = 32, .height = 32, .tags = {{254, 1}}};
  const TiffPage scan{.width = 320, .height = 320, .pixels = std::string(320 * 320, 'x')};
  const CutResult result = cut_file(dir, {scan, thumbnail, thumbnail}, "");
  CHECK(result.sources == 1);
  CHECK(result.notes.back().find("2 pages are not used (thumbnails") == 0);
}
