// SPDX-License-Identifier: Apache-2.0
//
// The directories of a TIFF file and how they belong together.
#include "libfrag/base/error.h"
#include "libfrag/image/formats/tiff_tags/channel_looks.h"
#include "libfrag/image/formats/tiff_tags/layout.h"
#include "libfrag/image/formats/tiff_tags/microscope.h"
#include "libfrag/image/formats/tiff_tags/ome.h"
#include "tests/fuzz/fuzz.h"

FRAG_FUZZ(bytes) {
  constexpr std::uint32_t kMost = 100;
  frag::TiffTags tags(bytes);
  for (std::uint32_t page = 0; page < kMost; ++page) {
    const std::vector<frag::TiffTag> directory = tags.next();
    if (frag::read_microscope(tags, directory).data_bar < -1) __builtin_trap();
    for (const frag::TiffTag& tag : directory) {
      if (tags.value(tag).size() > bytes.size()) __builtin_trap();
    }
  }
  try {
    if (arrange_directories(frag::TiffTags(bytes), kMost, false).directories > kMost)
      __builtin_trap();
  } catch (const frag::Error&) {
  }
  if (looks_of_channels(frag::TiffTags(bytes), 3).size() != 3) __builtin_trap();
  std::size_t planes = 0;
  for (const frag::OmeImage& image : frag::read_ome(bytes, kMost, 1)) planes += image.planes.size();
  if (planes > kMost) __builtin_trap();
}
