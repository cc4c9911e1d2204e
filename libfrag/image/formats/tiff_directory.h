// SPDX-License-Identifier: Apache-2.0
//
// How the samples of one TIFF directory are stored, and what they mean. Private to libfrag/image.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "libfrag/image/formats/tiff_handle.h"
#include "libfrag/image/pixel_scale.h"

namespace frag {

enum class TiffCodec {
  libtiff,
  libtiff_colours,  // old JPEG and plain YCbCr, which libtiff converts to RGB
  jpeg,
  jpeg2000,
};

struct TiffDirectory {
  std::uint64_t offset = 0;
  std::int64_t width = 0, height = 0;
  // A block is a tile or a strip.
  std::int64_t block_width = 0, block_height = 0;
  bool tiled = false;
  bool planes = false;  // each sample has its own blocks
  int samples = 1;      // per pixel
  int bits = 8;         // per sample
  int format = SAMPLEFORMAT_UINT;
  int photometric = PHOTOMETRIC_MINISBLACK;
  int compression = COMPRESSION_NONE;
  int first_extra = EXTRASAMPLE_UNSPECIFIED;  // the meaning of the sample after the colours
  int orientation = ORIENTATION_TOPLEFT;
  std::int64_t depth = 1;
  bool by_libvips = false;  // its tags are those that libvips writes
  bool by_bio_formats = false;
  std::array<std::vector<std::uint16_t>, 3> palette;  // red, green and blue, 0 to 255
  std::vector<std::uint64_t> sub_directories;
  ScaleHints scale;

  TiffCodec codec() const;
  // The bytes per decoded sample: 1, 2, 4 or 8.
  int sample_bytes() const { return bits <= 8 ? 1 : bits <= 16 ? 2 : bits <= 32 ? 4 : 8; }
  int block_samples() const { return planes ? 1 : samples; }
  std::int64_t blocks_across() const { return (width + block_width - 1) / block_width; }
  std::int64_t blocks_per_plane() const {
    return blocks_across() * ((height + block_height - 1) / block_height);
  }
  // The name of the sample type if it has no fixed white, such as "signed integers"; else null.
  const char* unbounded() const;
};

// Reads the tags of the directory that `handle` has open. Errors as TiffHandle::require().
TiffDirectory describe_directory(const TiffHandle& handle);

// Throws Errc::bad_input, with a remedy, for unsupported compression, colours, samples or sizes.
void require_readable(const TiffDirectory& directory);

// True if the palette only says how a viewer shows one channel, so that the indices are the image.
// `in_stack_format`: the file is described by ImageJ or OME.
bool has_display_colour(const TiffDirectory& directory, bool in_stack_format);

}  // namespace frag
