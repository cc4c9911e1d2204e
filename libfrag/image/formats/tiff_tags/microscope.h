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
  std::int64_t data_bar = 0;         // rows at the bottom, fewer than the image has; -1: not stated
  bool is_oblong = false;            // the directions differ
};

// Reads the first 16 MiB of each tag, and at most 256 records of Olympus SIS. Never fails: what
// cannot be understood is unknown.
MicroscopeNotes read_microscope(const TiffTags& tags, const std::vector<TiffTag>& directory);

}  // namespace frag
