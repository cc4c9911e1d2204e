// SPDX-License-Identifier: Apache-2.0
//
// The pixels of a TIFF file: our use of libtiff, and the headers of JPEG tiles.
#include "libfrag/image/formats/tiff_block_reader.h"
#include "libfrag/image/formats/tiff_pixels.h"
#include "tests/fuzz/fuzz.h"

FRAG_FUZZ(bytes) {
  frag::TiffBlockReader blocks({.memory = bytes, .size = bytes.size()});
  const frag::TiffDirectory first = blocks.describe(frag::TiffTags(bytes).place());
  constexpr std::int64_t kMostEdge = 512;
  if (first.width > kMostEdge || first.height > kMostEdge || first.block_width > kMostEdge ||
      first.block_height > kMostEdge || first.samples > 8) {
    return;
  }
  const frag::TiffPixels pixels(blocks, {first}, false);
  const frag::PageInfo info = pixels.info();
  const frag::Box all = {0, 0, info.width, info.height};
  pixels.read({.bits = 16, .picked = {0}}, all);
  if (info.channels != 0) pixels.read({}, all);
}
