// SPDX-License-Identifier: Apache-2.0
//
// Encodes images as PNG or JPEG in memory. The functions are thread-safe; an encoder object is not,
// and reuses its memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/image/image.h"

struct libdeflate_compressor;

namespace frag {

// Throws Errc::usage with the way out if there are more.
void require_three_channels(const std::string& format, std::int64_t channels);

// Encodes up to three channels as PNG without loss. The bytes may differ between versions of
// libdeflate.
//
// Each image uses one row filter, chosen from a sample of its rows. The noise that remains of a
// photograph has no repetition, so it is stored as Huffman-coded literals, which is faster.
// libdeflate compresses an image only if its literals are so short that there must be repetition.
class PngEncoder {
 public:
  PngEncoder();
  ~PngEncoder();

  // Returns the file, valid until the next call.
  std::string_view encode(const Image& image);

 private:
  struct Deleter {
    void operator()(libdeflate_compressor* compressor) const;
  };

  void append_compressed();

  std::unique_ptr<libdeflate_compressor, Deleter> compressor_;
  std::vector<std::uint8_t> rows_;  // filtered
  std::string file_;
};

// From this quality, colour has full resolution (4:4:4). Below, it has half the resolution in each
// direction (4:2:0), as in most JPEG files.
inline constexpr int kFullColourQuality = 95;

// Encodes 8-bit images as baseline JPEG.
class JpegEncoder {
 public:
  JpegEncoder();
  ~JpegEncoder();

  // Returns the file, valid until the next call. `quality` is in [1, 100]. Errc::usage for 16-bit
  // images, which baseline JPEG cannot store.
  std::string_view encode(const Image& image, int quality = 90);

 private:
  struct Deleter {
    void operator()(void* handle) const;
  };

  std::unique_ptr<void, Deleter> handle_;
  std::vector<unsigned char> file_;
};

// The same, with one encoder per thread.
std::string encode_png(const Image& image);
std::string encode_jpeg(const Image& image, int quality = 90);

// Names the encoder with its version. Equal encoders give equal files for equal pixels.
const char* png_encoder_name();
const char* jpeg_encoder_name();

}  // namespace frag
