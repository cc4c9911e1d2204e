// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/bmp.h"

#include <catch2/catch.hpp>

#include "libfrag/image/formats/read.h"
#include "tests/support/support.h"

using namespace frag;
using namespace std::string_literals;

namespace {

// `table` is the palette or the masks.
std::string bmp_of(int width, int height, int bits, int compression, const std::string& table,
                   const std::string& pixels) {
  std::string file = "BM";
  const int start = 54 + static_cast<int>(table.size());
  for (const int value :
       {0, 0, start, 40, width, height, 1 | bits << 16, compression, 0, 0, 0, 0, 0}) {
    for (int shift = 0; shift < 32; shift += 8) file += static_cast<char>(value >> shift);
  }
  return file + table + pixels;
}

std::string three_greys() {
  return "\0\0\0\0AAA\0BBB\0"s;
}

}  // namespace

TEST_CASE("BMP rows are padded, and run upwards unless the height is negative") {
  CHECK(decode_image(bmp_of(1, 2, 24, 0, "", "abc.def.")).packed() == "fedcba");
  CHECK(decode_image(bmp_of(1, -2, 32, 0, "", "abc\0def\0"s)).packed() == "cbafed");
}

TEST_CASE("BMP palettes give grey or colours") {
  CHECK(decode_image(bmp_of(3, 1, 8, 0, three_greys(), "\2\1\2.")).packed() == "BAB");
  CHECK(decode_image(bmp_of(3, 1, 4, 0, three_greys(), "\x12\x10..")).packed() == "ABA");
  CHECK(decode_image(bmp_of(2, 1, 1, 0, "abc.def.", "\x80...")).packed() == "fedcba");
}

TEST_CASE("BMP bit fields are scaled to 8 bits") {
  const std::string masks = "\0\xf8\0\0\xe0\x07\0\0\x1f\0\0\0"s;
  CHECK(decode_image(bmp_of(2, 1, 16, 3, masks, "\0\xf8\xff\x07"s)).packed() ==
        "\xff\0\0\0\xff\xff"s);
}

TEST_CASE("BMP run lengths are expanded") {
  const std::string runs8 = "\4\1\0\0"s + "\0\3\2\1\2\0"s + "\1\1\0\1"s;
  CHECK(decode_image(bmp_of(4, 2, 8, 1, three_greys(), runs8)).packed() == "BABAAAAA");
  const std::string runs4 = "\3\x12\0\2\1\0"s + "\0\3\x21\x20\0\1"s;
  CHECK(decode_image(bmp_of(7, 1, 4, 2, three_greys(), runs4)).packed() == "ABA\0BAB"s);
}

TEST_CASE("a truncated BMP file is an error, and one of a rare kind is not called damaged") {
  for (const std::string& file :
       {bmp_of(4, 1, 24, 0, "", "abcdefghijkl"), bmp_of(4, 1, 8, 1, three_greys(), "\4\1\0\1"s)}) {
    for (std::size_t size = 0; size < file.size(); ++size)
      CHECK(test::error_of([&] { decode_image(file.substr(0, size)); }).code() == Errc::bad_input);
  }
  CHECK_THROWS_WITH(decode_image(bmp_of(1, 1, 0, 5, "", "")),
                    Catch::Contains("compression 5") && !Catch::Contains("damaged"));
}

TEST_CASE("texts are not BMP files, and earlier decoders refuse the format") {
  CHECK_FALSE(is_bmp("BMI,class\n23.5,healthy\n", {}));
  CHECK_THROWS_WITH(ImageFile::from_bytes(bmp_of(1, 1, 24, 0, "", "abc."), {}, Decoder::v2),
                    Catch::Contains("earlier versions"));
}
