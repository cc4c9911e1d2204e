// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/formats.h"
#include "libfrag/image/formats/raw_sets.h"

#include <catch2/catch.hpp>

using namespace frag;
using namespace std::string_view_literals;

TEST_CASE("formats are recognised by their bytes, not by their names") {
  struct Row {
    std::string_view bytes;
    ImageFormat format;
  };
  const auto row = GENERATE(values<Row>({
      {"\xff\xd8\xff\xe0"sv, ImageFormat::jpeg},
      {"\x89PNG\r\n\x1a\nrest"sv, ImageFormat::png},
      {"II\x2a\0rest"sv, ImageFormat::tiff},
      {"MM\0\x2arest"sv, ImageFormat::tiff},
      {"II\x2b\0\x08\0\0\0"sv, ImageFormat::tiff},
      {"MM\0\x2b\0\x08\0\0"sv, ImageFormat::tiff},
      {"RIFF\x10\0\0\0WEBPVP8L"sv, ImageFormat::webp},
      {"GIF87a"sv, ImageFormat::gif},
      {"GIF89a"sv, ImageFormat::gif},
      {"P1\n2 2"sv, ImageFormat::pnm},
      {"P6 2 2"sv, ImageFormat::pnm},
      {"\0\0\0\x0cjP  \r\n\x87\n"sv, ImageFormat::jpeg2000},
      {"\xff\x4f\xff\x51"sv, ImageFormat::jpeg2000},
      {"\0\0\x08\x03"sv, ImageFormat::idx},
      {"\x1f\x8b\x08"sv, ImageFormat::idx},
  }));
  CHECK(sniff_format(row.bytes, "image.bmp") == row.format);
  // One byte is not enough to recognise a format.
  CHECK_FALSE(sniff_format(row.bytes.substr(0, 1)));
}

TEST_CASE("a CIFAR batch is recognised by its name") {
  CHECK(sniff_format("any", "cifar/data_batch_3.bin") == ImageFormat::cifar);
  CHECK(cifar_record("test_batch.bin")->bytes() == 3073);
  CHECK(cifar_record("train.bin")->bytes() == 3074);
  CHECK_FALSE(cifar_record("batches.bin"));
  CHECK_FALSE(cifar_record("my_train.bin"));
}

TEST_CASE("the error for an unsupported file names its format and suggests a remedy") {
  struct Row {
    std::string bytes;
    const char* name;
  };
  std::string dicom(140, '\0');
  dicom.replace(128, 4, "DICM");
  const auto row = GENERATE_REF(values<Row>({
      {"%PDF-1.7", "a PDF file"},
      {"<svg xmlns", "an SVG drawing"},
      {"<?xml version='1.0'?>\n<svg", "an SVG drawing"},
      {std::string("\0\0\0\x18"
                   "ftypheic",
                   12),
       "a HEIC file"},
      {dicom, "a DICOM file"},
      {"ZISRAWFILE", "a Zeiss CZI file"},
      {"8BPS", "a Photoshop file"},
      {"Pf\n4 4\n-1.0\n", "a floating-point PFM file"},
      {"P7\nWIDTH 4", "a PAM file"},
      {"path,class\na.jpg,b\n", "a text file"},
      {"", "an empty file"},
      {"\x01\x02\x03\x04", "an unknown format"},
  }));
  REQUIRE_FALSE(sniff_format(row.bytes));
  const std::string why = unknown_format(row.bytes);
  INFO(why);
  CHECK(why.starts_with("not an image that frag reads: "));
  CHECK(why.find(row.name) != std::string::npos);
  CHECK(why.find("; ") != std::string::npos);
}

TEST_CASE("the first bytes show an image unless its format needs a name") {
  for (const std::string_view bytes : {"\xff\xd8\xff\xe0"sv, "II\x2a\0rest"sv, "\0\0\x08\x03"sv})
    CHECK(starts_like_image(bytes));
  for (const std::string_view bytes : {"\x1f\x8b\x08"sv, "\0\0\x08\x01"sv, "text"sv, ""sv})
    CHECK_FALSE(starts_like_image(bytes));
}

TEST_CASE("plain text is in no format that can be named") {
  CHECK(is_plain_text("Stained on Monday.\n"));
  for (const std::string_view bytes :
       {"%PDF-1.7"sv, "SIMPLE  = T"sv, "<?xml?><svg"sv, "\0"sv, ""sv})
    CHECK_FALSE(is_plain_text(bytes));
}

TEST_CASE("files that usually lie next to images are recognised by their extensions") {
  for (const char* name : {"a/notes.TXT", "Thumbs.db", "a.jpg~", "a.jpg_original", "a.tif.part"}) {
    INFO(name);
    CHECK(named_like_side_file(name));
  }
  for (const char* name : {"scan", "cell_original", "a.jfif", "notes.pdf"}) {
    INFO(name);
    CHECK_FALSE(named_like_side_file(name));
  }
}

TEST_CASE("files that users expect to be images are recognised by their names") {
  for (const char* name : {"a.JPG", "x/b.tiff", "slide.ndpi", "t10k-images-idx3-ubyte.gz",
                           "data_batch_1.bin", "old.bmp", "p.pgm"}) {
    INFO(name);
    CHECK(looks_like_image(name));
  }
  for (const char* name :
       {"README", "notes.txt", "t10k-labels-idx1-ubyte.gz", "weights.bin", "jpg"}) {
    INFO(name);
    CHECK_FALSE(looks_like_image(name));
  }
}
