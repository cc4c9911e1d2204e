// SPDX-License-Identifier: Apache-2.0
//
// Writes files with libvips, for tests that read them.
#pragma once

#include <algorithm>
#include <catch2/catch.hpp>
#include <string>
#include <vector>
#include <vips/vips8>

#include "libfrag/base/random.h"
#include "libfrag/image/encode.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/image/geometry/box.h"
#include "libfrag/image/vips_session.h"
#include "tests/support/support.h"

namespace frag::test {

inline vips::VImage vips_of(const Image& image) {
  // Decoding an image starts libvips as in libfrag.
  decode_image(encode_png(Image(1, 1, 1)));
  const std::string bytes = image.packed();
  const vips::VImage picture(vips_image_new_from_memory_copy(
      bytes.data(), bytes.size(), static_cast<int>(image.width()), static_cast<int>(image.height()),
      static_cast<int>(image.channels()),
      image.bits() == 16 ? VIPS_FORMAT_USHORT : VIPS_FORMAT_UCHAR));
  return picture.copy(vips::VImage::option()->set("interpretation",
                                                  image.channels() == 3 ? VIPS_INTERPRETATION_sRGB
                                                  : image.bits() == 16  ? VIPS_INTERPRETATION_GREY16
                                                                        : VIPS_INTERPRETATION_B_W));
}

// Those of the suffixes that this libvips can write; that of conda-forge writes no GIF.
inline std::vector<std::string> writable(std::initializer_list<const char*> wanted) {
  start_vips();
  std::vector<std::string> suffixes(wanted.begin(), wanted.end());
  if (vips_type_find("VipsOperation", "gifsave_buffer") != 0) return suffixes;
  WARN("SKIPPED: this libvips cannot write GIF files to read back");
  std::erase_if(suffixes, [](const std::string& one) { return one.starts_with(".gif"); });
  return suffixes;
}

inline std::string saved(const vips::VImage& image, const std::string& suffix) {
  void* bytes = nullptr;
  std::size_t size = 0;
  image.write_to_buffer(suffix.c_str(), &bytes, &size);
  const std::string file(static_cast<const char*>(bytes), size);
  g_free(bytes);
  return file;
}

inline Box random_box(SplitMix64& random, std::int64_t width, std::int64_t height) {
  const auto below = [&](std::int64_t limit) {
    return static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(limit)));
  };
  const std::int64_t x = below(width), y = below(height);
  return {x, y, 1 + below(width - x), 1 + below(height - y)};
}

// A black and white chessboard, which also palettes and bilevel files can store.
inline Image blocks(std::int64_t channels) {
  Image image(64, 48, channels);
  for (std::int64_t y = 0; y < image.height(); ++y) {
    for (std::int64_t i = 0; i < image.width() * channels; ++i)
      image.row(y)[i] = static_cast<std::uint8_t>((i / channels / 16 + y / 16) % 2 == 0 ? 255 : 0);
  }
  return image;
}

}  // namespace frag::test
