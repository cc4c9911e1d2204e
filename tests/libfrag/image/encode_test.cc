// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/encode.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cmath>
#include <cstring>
#include <opencv2/core.hpp>
#include <opencv2/imgcodecs.hpp>
#include <opencv2/imgproc.hpp>
#include <utility>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/base/random.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/image/render.h"
#include "tests/support/support.h"

using namespace frag;

namespace {

// The pixels that libpng reads from a PNG (through OpenCV), in the form of Image::packed().
std::string read_by_libpng(std::string_view png) {
  const std::vector<char> file(png.begin(), png.end());
  cv::Mat read = cv::imdecode(file, cv::IMREAD_UNCHANGED);
  if (read.channels() == 3) cv::cvtColor(read, read, cv::COLOR_BGR2RGB);
  return {reinterpret_cast<const char*>(read.data), read.total() * read.elemSize()};
}

// Noise if `smoothness` is 0. Each increment halves the differences between neighbours.
Image random_walk(SplitMix64& random, std::int64_t channels, int bits, int smoothness) {
  const auto edge = [&random] { return static_cast<std::int64_t>(1 + random.below(90)); };
  Image image(edge(), edge(), channels, bits);
  std::uint64_t value = 0;
  for (std::int64_t y = 0; y < image.height(); ++y) {
    for (std::int64_t x = 0; x < image.width() * channels; ++x) {
      value += random.below(std::uint64_t{1} << (bits - smoothness));
      if (bits == 16) {
        image.row16(y)[x] = static_cast<std::uint16_t>(value);
      } else {
        image.row(y)[x] = static_cast<std::uint8_t>(value);
      }
    }
  }
  return image;
}

}  // namespace

TEST_CASE("libvips reads our PNGs with equal pixels") {
  for (const std::int64_t channels : {1, 3}) {
    for (const std::int64_t width : {1, 2, 63, 256}) {
      const Image image = test::noise_image(width, 37, channels, static_cast<std::uint64_t>(width));
      CHECK(decode_image(encode_png(image)).packed() == image.packed());
    }
  }
}

TEST_CASE("libpng reads our PNGs with equal pixels, for every kind of image") {
  SplitMix64 random(41);
  PngEncoder encoder;
  for (int trial = 0; trial < 300; ++trial) {
    const std::int64_t channels = trial % 3 == 1 ? 3 : 1;
    const int bits = trial % 3 == 2 ? 16 : 8;
    const Image image = random_walk(random, channels, bits, trial / 3 % (bits + 1));
    REQUIRE(read_by_libpng(encoder.encode(image)) == image.packed());
  }
}

TEST_CASE("a PNG with several deflate blocks has equal pixels") {
  const Image image = test::noise_image(700, 500, 1, 42);
  CHECK(read_by_libpng(encode_png(image)) == image.packed());
}

TEST_CASE("a PNG whose Huffman codes exceed 15 bits has equal pixels") {
  // Fibonacci numbers as counts give the longest Huffman codes. Deflate allows 15 bits.
  std::vector<std::uint8_t> steps;
  std::size_t count = 1, before = 1;
  for (std::uint8_t step = 0; step < 24; ++step) {
    steps.insert(steps.end(), count, step);
    before = std::exchange(count, count + before);
  }
  Image image(static_cast<std::int64_t>(steps.size()), 1, 1);
  std::uint8_t value = 0;
  for (std::size_t x = 0; x < steps.size(); ++x)
    image.row(0)[x] = value = static_cast<std::uint8_t>(value + steps[x]);
  CHECK(read_by_libpng(encode_png(image)) == image.packed());
}

TEST_CASE("a PNG of a black image is small") {
  CHECK(encode_png(Image(2000, 2000, 1)).size() < 20'000);
}

TEST_CASE("PNGs of rotated real images are no larger than those of OpenCV") {
  std::size_t ours = 0, theirs = 0;
  PngEncoder encoder;
  for (const char* name : {"cell.png", "ihc.png", "retina.jpg", "brick.png", "gravel.png"}) {
    const Image source = to_gray(decode_image(read_file(test::real_image(name))));
    for (const int degrees : {15, 130}) {
      const Image tile = render_tile(source, make_angle(degrees * 1000),
                                     {-128 * kSubpixel, -128 * kSubpixel, 256, 256});
      ours += encoder.encode(tile).size();
      std::string pixels = tile.packed();
      std::vector<unsigned char> png;
      cv::imencode(".png", cv::Mat(256, 256, CV_8UC1, pixels.data()), png);
      theirs += png.size();
    }
  }
  INFO("libfrag: " << ours << " bytes, OpenCV: " << theirs);
  CHECK(ours <= theirs);
}

TEST_CASE("a JPEG of a smooth image is within 4 levels of it") {
  Image image(64, 64, 1);
  for (std::int64_t y = 0; y < 64; ++y) {
    for (std::int64_t x = 0; x < 64; ++x) image.row(y)[x] = static_cast<std::uint8_t>(2 * x + y);
  }
  const Image back = decode_image(encode_jpeg(image, 95));
  REQUIRE(back.channels() == 1);
  for (std::int64_t y = 0; y < 64; ++y) {
    for (std::int64_t x = 0; x < 64; ++x) REQUIRE(std::abs(back.row(y)[x] - image.row(y)[x]) <= 4);
  }
}

TEST_CASE("a JPEG has full colour resolution from quality 95") {
  // Alternating columns of two colours.
  Image stripes(64, 64, 3);
  for (std::int64_t y = 0; y < 64; ++y) {
    for (std::int64_t x = 0; x < 64; ++x) stripes.row(y)[3 * x + x % 2] = x % 2 == 0 ? 200 : 100;
  }
  const auto redness = [&](int quality) {
    const Image back = decode_image(encode_jpeg(stripes, quality));
    const std::uint8_t* pixel = back.row(32) + 3 * 32;
    return pixel[0] - pixel[1];
  };
  CHECK(redness(95) > 150);
  CHECK(redness(94) < 100);
}

TEST_CASE("a reused encoder gives the same files as a new one") {
  JpegEncoder jpeg;
  PngEncoder png;
  for (const std::int64_t edge : {200, 16, 90}) {
    const Image image = test::noise_image(edge, edge, edge == 16 ? 3 : 1, 43);
    CHECK(jpeg.encode(image, 80) == JpegEncoder().encode(image, 80));
    CHECK(png.encode(image) == PngEncoder().encode(image));
  }
}

TEST_CASE("encoding 16 bits as JPEG fails and suggests PNG") {
  const Error error = test::error_of([] { encode_jpeg(Image(8, 8, 1, 16)); });
  CHECK(error.code() == Errc::usage);
  CHECK_THAT(error.what(), Catch::Contains("8 bits") && Catch::Contains("PNG"));
}
