// SPDX-License-Identifier: Apache-2.0
//
// What electron microscopes write into their own tags of a TIFF directory: FEI (Thermo Fisher),
// Zeiss, Tescan, Hitachi and Olympus SIS. Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <vector>

#include "libfrag/image/formats/tiff_tags/tags.h"

namespace frag {

inline constexpr std::uint64_t kOlympusSisTag = 33560;

struct MicroscopeNotes {
  double micrometres_per_pixel = 0;  // 0: unknown, or not equal in both directions
  std::int64_t data_bar = 0;         // rows of the text bar, below the height; -1: not stated
  bool is_oblong = false;            // the pixels are not square
};

// Reads the pixel size and the data bar from the vendors' tags: 16 MiB of each, and 256 records of
// Olympus SIS, at most. Never fails: what cannot be understood is unknown.
MicroscopeNotes read_microscope(const TiffTags& tags, const std::vector<TiffTag>& directory);

}  // namespace frag
