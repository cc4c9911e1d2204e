// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/tiff_tags/layout.h"

#include <catch2/catch.hpp>

#include "libfrag/base/error.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::test;

namespace {

constexpr std::uint16_t kNewSubfileType = 254;

TiffLayout layout_of(const std::vector<TiffPage>& pages) {
  return arrange_directories(TiffTags(tiff_of(pages)), 100);
}

using Directories = std::vector<std::vector<std::uint32_t>>;

Directories images_of(const TiffLayout& layout) {
  Directories directories;
  for (const TiffImage& image : layout.images) directories.push_back(image.directories);
  return directories;
}

TiffPage of_type(std::uint32_t type, std::uint32_t width = 4, std::uint32_t height = 3) {
  return {.width = width, .height = height, .tags = {{kNewSubfileType, type}}};
}

std::vector<TiffPage> described(std::size_t pages, const std::string& description) {
  std::vector<TiffPage> file(pages);
  file.front().description = description;
  return file;
}

}  // namespace

TEST_CASE("directories without a mark are images") {
  CHECK(images_of(layout_of(std::vector<TiffPage>(3))) == Directories{{0}, {1}, {2}});
}

TEST_CASE("thumbnails, masks, labels and overviews are not images") {
  const TiffLayout layout = layout_of(
      {{.width = 400, .height = 300}, of_type(1), of_type(1, 5, 9), of_type(9, 9, 3), of_type(4)});
  CHECK(images_of(layout) == Directories{{0}});
  REQUIRE(layout.companions.size() == 4);
  CHECK(layout.companions[0].what == "reduced copy");
  CHECK_FALSE(layout.companions[0].may_show_label);
  CHECK(layout.companions[1].may_show_label);
  CHECK(layout.companions[2].may_show_label);
  CHECK(layout.companions[3].what == "mask");
}

TEST_CASE("a thumbnail that was saved alone is an image") {
  CHECK(images_of(layout_of({of_type(1)})) == Directories{{0}});
}

TEST_CASE("the channels of an OME-TIFF belong to one image") {
  const TiffLayout layout =
      layout_of(described(4,
                          "<OME><Image><Pixels DimensionOrder=\"XYZCT\" SizeC=\"2\" SizeZ=\"2\" "
                          "PhysicalSizeX=\"0.5\"><Channel Name=\"DAPI\"/><Channel Name=\"GFP\"/>"
                          "</Pixels></Image></OME>"));
  CHECK(images_of(layout) == Directories{{0, 2}, {1, 3}});
  CHECK(layout.channels == std::vector<std::string>{"DAPI", "GFP"});
  CHECK(layout.images[1].micrometres_per_pixel == Approx(0.5));
}

TEST_CASE("an OME image that is called a label or macro image is not an image") {
  const std::string pixels = "<Pixels SizeC=\"1\"><TiffData IFD=\"";
  const TiffLayout layout =
      layout_of(described(2, "<OME><Image Name=\"scan\">" + pixels +
                                 "0\"/></Pixels></Image><Image Name=\"label image\">" + pixels +
                                 "1\"/></Pixels></Image></OME>"));
  CHECK(images_of(layout) == Directories{{0}});
  CHECK(layout.companions.front().may_show_label);
}

TEST_CASE("ImageJ stores the channels of each slice together") {
  const TiffLayout layout =
      layout_of(described(6, "ImageJ=1.53t\nimages=6\nchannels=2\nslices=3\nhyperstack=true\n"));
  CHECK(images_of(layout) == Directories{{0, 1}, {2, 3}, {4, 5}});
}

TEST_CASE("the full-resolution pages of a QPTIFF are channels") {
  const auto page = [](const std::string& type, const std::string& name) {
    return TiffPage{.description = "<PerkinElmer-QPI-ImageDescription><ImageType>" + type +
                                   "</ImageType><Name>" + name +
                                   "</Name></PerkinElmer-QPI-ImageDescription>"};
  };
  const TiffLayout layout =
      layout_of({page("FullResolution", "DAPI"), page("FullResolution", "Opal 520"),
                 page("Thumbnail", ""), page("ReducedResolution", "DAPI"), page("Label", "")});
  CHECK(images_of(layout) == Directories{{0, 1}});
  CHECK(layout.channels == std::vector<std::string>{"DAPI", "Opal 520"});
  CHECK(layout.companions.size() == 3);
}

TEST_CASE("a stack with one directory is refused, because its other images cannot be read") {
  constexpr std::uint32_t kSide = 64;
  TiffPage stack{.width = kSide,
                 .height = kSide,
                 .pixels = std::string(std::size_t{3} * kSide * kSide, 'x'),
                 .description = "ImageJ=1.53t\nimages=3\nslices=3\n"};
  const std::string why = error_of([&] { layout_of({stack}); }).what();
  CHECK(why.find("a stack of 3 images") == 0);
  stack.pixels.clear();  // one image that was extracted from a stack
  CHECK(images_of(layout_of({stack})) == Directories{{0}});
}

TEST_CASE("damaged files and other formats have no layout") {
  const std::string file = tiff_of(std::vector<TiffPage>(2));
  CHECK(arrange_directories(TiffTags(std::string_view("GIF89a")), 100).directories == 0);
  CHECK(arrange_directories(TiffTags(std::string_view(file).substr(0, file.size() - 9)), 100)
            .directories == 1);
}

TEST_CASE("the display copy of an Olympus SIS camera is an image only on request") {
  const std::string file =
      tiff_of({{.samples = 3}, {.bits = 16, .tags = {{33560, 0}}}, {.width = 9}});
  CHECK(images_of(arrange_directories(TiffTags(file), 100, false)) == Directories{{1}, {2}});
  CHECK(images_of(arrange_directories(TiffTags(file), 100)) == Directories{{0}, {1}, {2}});
}
