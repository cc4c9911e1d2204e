// SPDX-License-Identifier: Apache-2.0
//
// Decodes the tiles and strips of a TIFF directory to their stored samples. Private to
// libfrag/image.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/image/formats/tiff_directory.h"
#include "libfrag/image/geometry/box.h"

namespace frag {

// A decoded tile or strip: interleaved samples of TiffDirectory::sample_bytes() each, in native
// byte order. YCbCr is converted to RGB.
struct TiffBlock {
  TiffBlock(std::int64_t columns, std::int64_t rows, const TiffDirectory& directory)
      : width(columns),
        height(rows),
        pixel_bytes(directory.block_samples() * directory.sample_bytes()),
        bytes(static_cast<std::size_t>(columns * rows * pixel_bytes)) {}

  const std::uint8_t* at(std::int64_t x, std::int64_t y) const {
    return bytes.data() + (y * width + x) * pixel_bytes;
  }

  std::int64_t width, height, pixel_bytes;
  std::vector<std::uint8_t> bytes;
  bool doubtful = false;  // its JPEG data had extra bytes, so it may be damaged
};

// The compressed bytes of a block. Errc::bad_input if they lie beyond the end of the file.
std::string stream_of(const TiffHandle& handle, std::uint32_t number);
// The JPEG tables that all tiles or strips of the directory share; empty if there are none.
std::string_view jpeg_tables(const TiffHandle& handle, const TiffDirectory& directory);

// The box of the image that block `number` covers. Blocks count across, then down, then by plane.
Box block_area(const TiffDirectory& directory, std::int64_t number);

// Decodes tile or strip `number`, which may be larger than its block_area(). `handle` must be at
// `directory`, which must be readable. Errors as TiffHandle::require(); discard the handle then.
TiffBlock decode_block(const TiffHandle& handle, const TiffDirectory& directory,
                       std::int64_t number);

// Throws Errc::bad_input if any tile or strip of the directory lies beyond the end of the file.
void require_all_blocks(const TiffHandle& handle, const TiffDirectory& directory);

// Decode one compressed tile or strip, which may be smaller than a block. Errc::bad_input.
TiffBlock decode_jpeg_block(std::string_view tables, std::string_view stream,
                            const TiffDirectory& directory);
TiffBlock decode_jpeg2000_block(std::string_view stream, const TiffDirectory& directory);

// Throws Errc::bad_input unless a stream of this shape fits a tile or strip of the directory.
void require_block_shape(const TiffDirectory& directory, std::int64_t width, std::int64_t height,
                         std::int64_t samples);

}  // namespace frag
