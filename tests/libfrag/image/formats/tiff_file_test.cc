// SPDX-License-Identifier: Apache-2.0
//
// What decoder 3 reads differently. tests/programs/frag/tiff_kinds_test.py covers the encodings.
#include <catch2/catch.hpp>
#include <cmath>

#include "libfrag/base/file.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/formats/sample_range.h"
#include "tests/libfrag/image/vips_written.h"

using namespace frag;
using namespace frag::test;

namespace {

// A file whose only strip is `stream`.
std::string with_stream(const Image& image, const std::string& stream, std::uint32_t compression,
                        std::uint32_t photometric) {
  return tiff_of({{.width = static_cast<std::uint32_t>(image.width()),
                   .height = static_cast<std::uint32_t>(image.height()),
                   .pixels = stream,
                   .bits = static_cast<std::uint32_t>(image.bits()),
                   .samples = static_cast<std::uint32_t>(image.channels()),
                   .tags = {{259, compression},
                            {262, photometric},
                            {279, static_cast<std::uint32_t>(stream.size())}}}});
}

int largest_error(const Image& a, const Image& b) {
  const std::string one = a.packed(), other = b.packed();
  REQUIRE(one.size() == other.size());
  int largest = 0;
  for (std::size_t i = 0; i < one.size(); ++i) {
    largest = std::max(largest, std::abs(static_cast<unsigned char>(one[i]) -
                                         static_cast<unsigned char>(other[i])));
  }
  return largest;
}

int brightest_sample(const Image& image) {
  return largest_error(image, Image(image.width(), image.height(), image.channels()));
}

}  // namespace

TEST_CASE("JPEG 2000 in a TIFF has its stored colours under every compression number") {
  const Image image = noise_image(64, 48, 3, 1);
  const std::string jp2 = saved(vips_of(image), ".jp2[lossless]");
  for (const std::uint32_t number : {33003, 33004, 33005, 34712}) {
    for (const std::string& stream : {jp2, jp2.substr(jp2.find("\xff\x4f\xff\x51"))})
      CHECK(largest_error(decode_image(with_stream(image, stream, number, 2)), image) == 0);
  }
}

TEST_CASE("lossy TIFF files of libvips have the colours that libvips reads") {
  const vips::VImage image = vips_of(noise_image(150, 90, 3, 1));
  for (const char* suffix : {".tif[tile,compression=jp2k,lossless]", ".tif[tile,compression=jpeg]",
                             ".tif[compression=jpeg,Q=95]", ".tif[tile,compression=webp]"}) {
    INFO(suffix);
    const std::string file = saved(image, suffix);
    CHECK(largest_error(decode_image(file), ImageFile::from_bytes(file, {}, Decoder::v2).read(0)) <=
          2);
  }
}

TEST_CASE("a JPEG stream that states YCbCr is converted, whatever the TIFF says") {
  const Image image = noise_image(64, 48, 3, 1);
  for (const char* suffix : {".jpg[Q=75]", ".jpg[Q=95]"}) {
    const std::string jpeg = saved(vips_of(image), suffix);
    for (const std::uint32_t tagged : {2, 6})
      CHECK(largest_error(decode_image(with_stream(image, jpeg, 7, tagged)), decode_image(jpeg)) ==
            0);
  }
}

TEST_CASE("plain YCbCr becomes RGB") {
  const std::string file = tiff_of({{.width = 2,
                                     .height = 2,
                                     .pixels = "\x10\x20\x30\x40\x80\x80",
                                     .samples = 3,
                                     .tags = {{262, 6}, {279, 6}}}});
  CHECK(channel_of(decode_image(file), 1).packed() == "\x10\x20\x30\x40");
}

TEST_CASE("an unknown compression is named, and not called damaged") {
  CHECK_THROWS_WITH(decode_image(with_stream(Image(4, 4, 1), "data", 50002, 1)),
                    Catch::Contains("JPEG XL") && !Catch::Contains("damaged"));
}

TEST_CASE("a dye in the place of alpha can be picked, and must be") {
  const Image colours = noise_image(48, 32, 3, 1), dye = noise_image(48, 32, 1, 2);
  for (const char* suffix : {".tif", ".tif[tile,tile-width=16,tile-height=16]", ".png"}) {
    INFO(suffix);
    const ImageFile file =
        ImageFile::from_bytes(saved(vips_of(colours).bandjoin(vips_of(dye)), suffix));
    CHECK(largest_error(file.read(0, {.picked = {0, 1, 2}}), colours) == 0);
    CHECK(largest_error(file.read(0, {.picked = {3}}), dye) == 0);
    CHECK_THROWS_WITH(file.read_region(0, {}, {0, 0, 2, 2}), Catch::Contains("like a dye"));
  }
}

TEST_CASE("floating-point samples have one range in all regions") {
  const vips::VImage values = vips_of(noise_image(70, 50, 1, 1)).linear(0.01, -1);
  const ImageFile file =
      ImageFile::from_bytes(saved(values, ".tif[tile,tile-width=16,tile-height=16]"));
  CHECK(std::string(file.unbounded(0)) == "floating-point numbers");
  const Box box = {20, 30, 3, 2};
  const Image part = file.read_region(0, {.bits = 16}, box);
  CHECK(part.packed() == crop(file.read(0, {.bits = 16}), box).packed());
  CHECK(largest_error(file.read(0), noise_image(70, 50, 1, 1)) == 0);
}

TEST_CASE("missing data and hot pixels leave levels for the other samples") {
  RangeFinder finder(10000);
  for (int i = 0; i < 10000; ++i) finder.add(i % 101);
  for (const double odd : {std::nan(""), HUGE_VAL, -3.4e38, 1e9}) finder.add(odd);
  const SampleRange range = finder.finish();
  CHECK(range.low == 0);
  CHECK(range.high == 900);
  CHECK(range.level(std::nan("")) == 0);
  CHECK(range.level(1e9) == 65535);
}

TEST_CASE("the preview of a slide is refused from decoder 3 on") {
  const TempDir folder;
  for (const auto& [name, suffix] : {std::pair("a.mrxs", ".jpg"), std::pair("a.VSI", ".tif")}) {
    const std::string bytes = saved(vips_of(blocks(3)), suffix);
    write_text(folder / name, bytes);
    CHECK_THROWS_WITH(ImageFile::from_path(folder / name), Catch::Contains("only the preview"));
    CHECK_THROWS_WITH(ImageFile::from_bytes(bytes, name), Catch::Contains("only the preview"));
    CHECK(ImageFile::from_path(folder / name, Decoder::v2).info(0).width == 64);
  }
}

TEST_CASE("files of real microscopes have their pixels, pixel size and data bar") {
  REQUIRE_TEST_DATA(data);
  const auto open = [&](const char* name) {
    return ImageFile::from_path(data / "microscopes" / name);
  };
  const PageInfo fei = open("FEI-Helios-Ebeam-8bits.tif").info(0);
  CHECK(fei.micrometres_per_pixel == Approx(3.3724));
  CHECK(fei.data_bar == 29);
  CHECK(open("test_tiff_Zeiss_SEM_512pix.tif").info(0).micrometres_per_pixel ==
        Approx(0.01165).epsilon(1e-3));
  const ImageFile sis = open("olympus_SIS.tif");
  CHECK(sis.pages() == 1);
  CHECK(sis.info(0).bits == 16);
  CHECK(sis.info(0).micrometres_per_pixel == Approx(2.393e-5).epsilon(1e-3));
  const ImageFile cells = open("cells-2c.ome.tif"), nuclei = open("xyc_8bit__membranes_nuclei.tif");
  CHECK(brightest_sample(cells.read(0, {.picked = {0}})) == 255);
  CHECK(brightest_sample(cells.read(0, {.picked = {1}})) == 255);
  CHECK(brightest_sample(nuclei.read(0, {.picked = {0}})) == 104);
  CHECK(brightest_sample(nuclei.read(0, {.picked = {1}})) == 73);
  const Image ihc = decode_image(read_file(data / "formats" / "ihc.png"));
  CHECK(largest_error(open("ihc-jpeg2000-interleaved.ome.tif").read(0), ihc) == 0);
  CHECK(largest_error(open("ihc-tiled-planes.ome.tif").read(0), ihc) == 0);
  const ImageFile before =
      ImageFile::from_path(data / "microscopes" / "cells-2c.ome.tif", Decoder::v2);
  CHECK(brightest_sample(before.read(0, {.picked = {0}})) == 150);
}
