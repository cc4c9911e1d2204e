// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/read/channel_files.h"

#include <array>
#include <catch2/catch.hpp>

#include "libfrag/base/text.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/image/convert.h"
#include "libfrag/ingest/cut/cut.h"
#include "libfrag/ingest/cut/plan.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::test;

namespace {

using Texts = std::vector<std::string>;

Image dye(std::uint64_t seed, int bits = 8) {
  return noise_image(48, 40, 1, seed, bits);
}

// IMAGES/a/WELL_w1.png to _w3.png, with the seeds 1 to 3.
void write_field(const TempDir& dir, const std::string& well, int bits = 8) {
  for (std::uint64_t i = 1; i <= 3; ++i)
    write_png(dir / ("images/a/" + well + "_w" + std::to_string(i) + ".png"), dye(i, bits));
}

CutOptions joining(const TempDir& dir, std::vector<KeyText> keys = {}) {
  keys.insert(keys.begin(),
              {{"fit", "whole"}, {"split", "train"}, {"channel_files", "_w1,_w2,_w3"}});
  CutOptions options;
  options.images = dir / "images";
  options.dataset = dir / "dataset";
  options.recipe = make_recipe({}, keys);
  return options;
}

Image joined_pixels(const TempDir& dir) {
  return DatasetFolder(dir / "dataset").open_source(0).whole();
}

}  // namespace

TEST_CASE("marks find fields in names and folders, but not within numbers") {
  const ChannelFields found = find_channel_fields(
      {"A_w1.tif", "A_w10.tif", "A_w2.tif", "B_w1/B_w1.tif", "B_w10/B_w10.tif"}, {"_w10", "_w1"});
  REQUIRE(found.fields.size() == 2);
  CHECK(found.fields[0].files == Texts{"A_w10.tif", "A_w1.tif"});
  CHECK(found.fields[1].files == Texts{"B_w10/B_w10.tif", "B_w1/B_w1.tif"});
  CHECK(found.unmarked == Texts{"A_w2.tif"});
}

TEST_CASE("a mark may cover a part that differs in every file") {
  const Texts marks{"_w1[^.]*", "_w2[^.]*"};
  CHECK(find_channel_fields({"A_w14F2.tif", "A_w2C07.tif"}, marks).fields.at(0).problem.empty());
  CHECK(find_channel_fields({"A_w1.tif", "A_w1_thumb.tif", "A_w2.tif"}, marks).thumbnails ==
        Texts{"A_w1_thumb.tif"});
  CHECK_THAT(
      find_channel_fields({"A_w1.tif", "A_w1_again.tif", "A_w2.tif"}, marks).fields.at(0).problem,
      Catch::Contains("both channel 0"));
  CHECK_THAT(find_channel_fields({"A_w1_w2.tif"}, marks).fields.at(0).problem,
             Catch::Contains("two channels"));
}

TEST_CASE("the files of a field become the channels of one source, in the order of the marks") {
  const TempDir dir;
  write_field(dir, "A01");
  const CutOptions options = joining(dir, {{"channel_files", "_w3,_w1,_w2"}});
  CHECK(plan_folder(options.images, options.recipe).sources == 1);
  CHECK(cut(options).sources == 1);
  CHECK(channel_of(joined_pixels(dir), 0).packed() == dye(3).packed());
  CHECK(channel_of(joined_pixels(dir), 2).packed() == dye(2).packed());
  CHECK(DatasetFolder(options.dataset).catalog().sources().micrometres_per_pixel(0) == 0);
}

TEST_CASE("joined channels keep 16 bits, their pages and their pixel size") {
  const TempDir dir;
  for (std::uint64_t i = 1; i <= 3; ++i) {
    std::vector<TiffPage> pages(2, {.width = 48, .height = 40, .bits = 16});
    pages[0].description = R"(<OME><Image><Pixels SizeZ="2" PhysicalSizeX="0.65"/></Image></OME>)";
    pages[1].pixels = dye(i, 16).packed();
    write_text(dir / ("images/a/A01_w" + std::to_string(i) + ".tif"), tiff_of(pages));
  }
  CHECK(cut(joining(dir, {{"channels", "1"}, {"bits", "16"}})).sources == 2);
  const DatasetFolder dataset(dir / "dataset");
  CHECK(dataset.open_source(1).whole().packed() == dye(2, 16).packed());
  CHECK(dataset.catalog().sources().micrometres_per_pixel(1) == 0.65);
}

TEST_CASE("a channel in its display colour keeps its levels") {
  const TempDir dir;
  write_field(dir, "A01");
  const std::array blue{Image(48, 40, 1), Image(48, 40, 1), dye(1)};
  write_png(dir / "images/a/A01_w1.png", join_channels(blue));
  CHECK_THAT(join(cut(joining(dir)).notes, "\n"), Catch::Contains("files in colour"));
  CHECK(channel_of(joined_pixels(dir), 0).packed() == dye(1).packed());
}

TEST_CASE("a missing channel and another size are named") {
  const TempDir dir;
  for (const char* well : {"A01", "A02", "A03"}) write_field(dir, well);
  std::filesystem::remove(dir / "images/a/A02_w2.png");
  write_png(dir / "images/a/A03_w3.png", noise_image(40, 40, 1, 1));
  const CutResult result = cut(joining(dir));
  CHECK(result.sources == 1);
  REQUIRE(result.skipped.size() == 2);
  CHECK_THAT(result.skipped[0].reason, Catch::Contains("no file for channel 1 (_w2)"));
  CHECK_THAT(result.skipped[1].reason, Catch::Contains("(A03_w3.png): it has 40x40 pixels"));
}

TEST_CASE("a table may list one file of a field, or several that agree") {
  const TempDir dir;
  for (const char* well : {"A01", "A02", "A03"}) write_field(dir, well);
  write_text(dir / "images/labels.csv",
             "path,class\na/A01_w2.png,x\na/A02_w1.png,y\na/A02_w3.png,y\n"
             "a/A03_w1.png,x\na/A03_w2.png,y\n");
  const CutResult result = cut(joining(dir, {{"labels", "labels.csv"}}));
  CHECK(result.sources == 2);
  REQUIRE(result.skipped.size() == 1);
  CHECK_THAT(result.skipped[0].reason, Catch::Contains("other labels"));
}

TEST_CASE("fields are added to a dataset by its own marks, and a cut can be repeated") {
  const TempDir dir;
  write_field(dir, "A01");
  CutOptions options = joining(dir);
  const std::string id = cut(options).id;
  options.on_existing = OnExisting::replace;
  CHECK(cut(options).id == id);
  write_field(dir, "A02");
  options.on_existing = OnExisting::add;
  options.recipe = Recipe();
  options.asked_keys.emplace();
  const CutResult result = cut(options);
  CHECK(result.added == 1);
  CHECK_THAT(join(result.notes, "\n"), !Catch::Contains("changed"));
}

TEST_CASE("a recipe without channel files has the JSON of earlier versions") {
  CHECK_FALSE(to_json(Recipe()).contains("channel_files"));
  for (const char* marks : {"_w1", "_w1,_w1", "_w1,", "_w1,("})
    CHECK(error_of([&] { channel_marks_of(marks); }).code() == Errc::usage);
}
