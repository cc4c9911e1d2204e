// SPDX-License-Identifier: Apache-2.0
//
// Files that are unsupported, truncated or damaged, and files that many threads read at once.
// libvips writes them.
#include <catch2/catch.hpp>
#include <thread>
#include <vector>

#include "libfrag/image/formats/vips_file.h"
#include "tests/libfrag/image/vips_written.h"

using namespace frag;
using namespace frag::test;
using vips::VImage;

namespace {

std::string refused(const VImage& image, const std::string& suffix,
                    Decoder decoder = kNewestDecoder) {
  const Error error =
      error_of([&] { ImageFile::from_bytes(saved(image, suffix), {}, decoder).info(0); });
  CHECK(error.code() == Errc::bad_input);
  return error.what();
}

}  // namespace

TEST_CASE("unsupported kinds of pixels are refused by name") {
  const VImage rgb = vips_of(blocks(3));
  const VImage gray = vips_of(blocks(1));
  const auto as = [](const VImage& image, VipsInterpretation kind) {
    return image.copy(VImage::option()->set("interpretation", kind));
  };
  CHECK(refused(as(rgb.bandjoin(0), VIPS_INTERPRETATION_CMYK), ".tif").find("CMYK") !=
        std::string::npos);
  CHECK(refused(as(rgb.bandjoin(0), VIPS_INTERPRETATION_CMYK), ".jpg").find("CMYK") !=
        std::string::npos);
  CHECK(refused(rgb.colourspace(VIPS_INTERPRETATION_LAB), ".tif").find("Lab") != std::string::npos);
  CHECK(refused(gray.cast(VIPS_FORMAT_FLOAT), ".tif", Decoder::v2).find("floating-point") !=
        std::string::npos);
  CHECK(refused(rgb.cast(VIPS_FORMAT_FLOAT), ".tif", Decoder::v2).find("floating-point") !=
        std::string::npos);
  CHECK(refused(gray.cast(VIPS_FORMAT_SHORT), ".tif", Decoder::v2).find("signed") !=
        std::string::npos);
  CHECK(refused(gray.cast(VIPS_FORMAT_UINT), ".tif", Decoder::v2).find("32-bit") !=
        std::string::npos);
  CHECK(refused(as(rgb.bandjoin(rgb), VIPS_INTERPRETATION_MULTIBAND)
                    .extract_band(0, VImage::option()->set("n", 5)),
                ".tif")
            .find("5 channels") != std::string::npos);
}

TEST_CASE("a truncated file is an error in every format") {
  for (const std::string& suffix :
       writable({".jpg", ".jpg[interlace]", ".png", ".tif", ".tif[tile,compression=deflate]",
                 ".webp[lossless]", ".gif", ".ppm", ".jp2[lossless]"})) {
    const std::string whole = saved(vips_of(noise_image(300, 200, 3, 1)), suffix);
    for (const double share : {0.02, 0.3, 0.6, 0.95}) {
      const auto length = static_cast<std::size_t>(static_cast<double>(whole.size()) * share);
      INFO(suffix << " " << length << " of " << whole.size());
      CHECK(error_of([&] { ImageFile::from_bytes(whole.substr(0, length)).read(0); }).code() ==
            Errc::bad_input);
    }
  }
}

namespace {

// A JPEG file without the last quarter of its pixels, but with its end marker.
std::string shortened(const std::string& jpeg) {
  return jpeg.substr(0, jpeg.size() * 3 / 4) + jpeg.substr(jpeg.size() - 2);
}

}  // namespace

TEST_CASE("a JPEG file with corrupt data is refused, also if only its intact part is read") {
  const std::string whole = saved(vips_of(noise_image(120, 96, 3, 1)), ".jpg");
  const ImageFile file = ImageFile::from_bytes(shortened(whole));
  for (const Box& box : {Box{0, 0, 8, 8}, Box{8, 8, 8, 8}, Box{0, 0, 120, 96}}) {
    const Error error = error_of([&] { file.read_region(0, {}, box); });
    CHECK(error.code() == Errc::bad_input);
    CHECK(std::string(error.what()).find("damaged JPEG data (Corrupt JPEG data: ") == 0);
  }
}

TEST_CASE("a JPEG file with extra bytes before its end has all its pixels") {
  const std::string whole = saved(vips_of(noise_image(120, 96, 3, 1)), ".jpg");
  const std::string longer = whole.substr(0, whole.size() - 2) + std::string(64, 'U') + "\xff\xd9";
  CHECK((decode_image(longer).packed() == decode_image(whole).packed()));
}

TEST_CASE("zeros before the restart markers of a JPEG file are accepted, but hide no damage") {
  // Without colour, the coded blocks of some intervals end in a zero themselves.
  const Image noise = noise_image(120, 96, 1, 1);
  const vips::VImage grey = vips_of(noise);
  const std::string whole = saved(
      GENERATE(true, false) ? grey
                            : grey.bandjoin(grey).bandjoin(grey).copy(vips::VImage::option()->set(
                                  "interpretation", VIPS_INTERPRETATION_sRGB)),
      ".jpg[restart-interval=2]");
  std::string padded = whole;
  const std::size_t scan = whole.rfind("\xff\xda");
  for (std::size_t at = whole.size() - 2; at > scan; --at) {
    if (whole[at] == '\xff' && (whole[at + 1] & 0xf8) == 0xd0) padded.insert(at, 12, '\0');
  }
  REQUIRE(padded.size() > whole.size());
  for (const Box& box : {Box{8, 8, 50, 80}, Box{0, 0, 120, 96}}) {
    const auto read = [&box](const std::string& bytes) {
      return ImageFile::from_bytes(bytes).read_region(0, {}, box).packed();
    };
    CHECK((read(padded) == read(whole)));
    const std::size_t late = padded.rfind("\xff\xd3") - 12;
    CHECK_THROWS_WITH(read(std::string(padded).insert(late, 20, 'U')), Catch::Contains("damaged"));
    CHECK_THROWS_WITH(read(std::string(padded).erase(late - 30, 30)), Catch::Contains("damaged"));
  }
}

TEST_CASE("decoder 1 fills the missing pixels of a JPEG file with grey") {
  const std::string whole = saved(vips_of(noise_image(120, 96, 3, 1)), ".jpg");
  const Image image = ImageFile::from_bytes(shortened(whole), {}, Decoder::v1).read(0);
  const Box top = {0, 0, 120, 48};
  CHECK((crop(image, top).packed() == crop(decode_image(whole), top).packed()));
  CHECK(image.row(95)[0] == 128);
}

TEST_CASE("a damaged tile is an error on every read, but does not affect other tiles") {
  const Image image = noise_image(512, 512, 1, 1);
  std::string tiff =
      saved(vips_of(image), ".tif[tile,tile-width=256,tile-height=256,compression=deflate]");
  // There are four tiles, so the last one is about the last quarter of the file.
  tiff.replace(tiff.size() * 7 / 8, 64, std::string(64, '\0'));
  const ImageFile file = ImageFile::from_bytes(tiff);
  for (int i = 0; i < 3; ++i) {
    CHECK(error_of([&] {
            file.read_region(0, {}, {256, 256, 256, 256});
          }).code() == Errc::bad_input);
    CHECK((file.read_region(0, {}, {0, 0, 256, 256}).packed() ==
           crop(image, {0, 0, 256, 256}).packed()));
  }
}

TEST_CASE("many threads can read regions of one file") {
  const Image image = noise_image(600, 400, 3, 1);
  const ImageFile file =
      ImageFile::from_bytes(saved(vips_of(image), ".tif[tile,tile-width=64,tile-height=64]"));
  std::vector<std::thread> threads;
  std::vector<int> wrong(4, 0);
  for (std::size_t thread = 0; thread < wrong.size(); ++thread) {
    threads.emplace_back([&, thread] {
      SplitMix64 random(thread);
      for (int i = 0; i < 30; ++i) {
        const Box box = random_box(random, 600, 400);
        wrong[thread] += file.read_region(0, {}, box).packed() != crop(image, box).packed();
      }
    });
  }
  for (auto& thread : threads) thread.join();
  CHECK(wrong == std::vector<int>(4, 0));
}

TEST_CASE("an error message does not depend on other files read at the same time") {
  const VImage image = vips_of(noise_image(200, 200, 3, 1));
  std::vector<std::string> files;
  for (const char* suffix : {".jpg", ".png", ".tif[compression=deflate]", ".webp[lossless]"}) {
    const std::string whole = saved(image, suffix);
    files.push_back(whole.substr(0, whole.size() / 2));
  }
  const auto why = [](const std::string& file) -> std::string {
    try {
      decode_image(file);
      return "";
    } catch (const Error& error) {
      return error.what();
    }
  };
  std::vector<std::string> alone;
  for (const auto& file : files) alone.push_back(why(file));
  std::vector<std::thread> threads;
  std::vector<int> wrong(files.size(), 0);
  for (std::size_t i = 0; i < files.size(); ++i) {
    threads.emplace_back([&, i] {
      for (int repeat = 0; repeat < 20; ++repeat) wrong[i] += why(files[i]) != alone[i];
    });
  }
  for (auto& thread : threads) thread.join();
  CHECK(wrong == std::vector<int>(files.size(), 0));
}
