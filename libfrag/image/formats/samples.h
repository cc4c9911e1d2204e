// SPDX-License-Identifier: Apache-2.0
//
// Converts samples from decoders to the pixels of an Image, and applies orientation tags. Uses
// integers only. Private to libfrag/image. Pure functions; thread-safe.
#pragma once

#include <cstdint>

#include "libfrag/image/geometry/box.h"
#include "libfrag/image/image.h"
#include "libfrag/image/page.h"

namespace frag {

// Describes the interleaved samples of a decoded row.
struct SampleKind {
  int colours = 1;            // 1 or 3; 0 for other channels, of which one is read
  int samples = 1;            // of a pixel: colours, alpha, and others that are skipped
  bool alpha = false;         // the colours are followed by alpha: 0 transparent, `white` opaque
  bool wide = false;          // 16 bits per sample in native byte order, else 8
  std::uint16_t white = 255;  // the largest value of a sample
};

// The channels and bits of the Image for such samples.
std::int64_t channels_out(const SampleKind& kind, const ReadOptions& options);
int bits_out(const SampleKind& kind, const ReadOptions& options);

// Converts `width` pixels at `in` to a row of an Image with channels_out() and bits_out(). First
// scales the samples to the output bits, then blends transparent pixels with white, then converts
// to grey.
void convert_row(const SampleKind& kind, const ReadOptions& options, const void* in,
                 std::int64_t width, std::uint8_t* out);

// The orientation tag of EXIF and TIFF, 1 to 8. It states where the first row and column of the
// stored image belong. Other values count as 1, upright.
class Orientation {
 public:
  explicit Orientation(int tag = 1);
  bool upright() const { return !transposed_ && !flip_x_ && !flip_y_; }
  // True if width and height are swapped.
  bool transposed() const { return transposed_; }
  // The part of a stored image of width x height that contains `box` of the upright image.
  Box stored_box(const Box& box, std::int64_t width, std::int64_t height) const;
  // Returns the upright image.
  Image apply(const Image& stored) const;

 private:
  // Pixel (x, y) of the upright image is pixel (x, y) of the stored one, or (y, x) if transposed,
  // counted from the end of each stored axis that is flipped.
  bool transposed_ = false;
  bool flip_x_ = false;
  bool flip_y_ = false;
};

}  // namespace frag
