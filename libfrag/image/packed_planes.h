// SPDX-License-Identifier: Apache-2.0
//
// Compresses a stack of images losslessly, in a form that numpy and zlib decode quickly, which they
// cannot do with the filters of PNG. Thread-safe.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace frag {

struct PackedPlanes {
  // The delta-coded axes, chosen because they compress better: along each, every number but the
  // first is replaced by its difference from the one before it, modulo 2^bits.
  std::vector<int> differences;
  // The size of each plane's zlib stream (RFC 1950). Plane k has byte k of every pixel.
  std::vector<std::size_t> planes;
};

// Compresses `numbers` as byte planes, appends these to `out`, and returns how to decode them. The
// non-empty `shape` is [images, height, width, channels]; `bits` is 8 or 16, little-endian.
PackedPlanes pack_planes(std::string_view numbers, const std::array<std::size_t, 4>& shape,
                         int bits, std::string& out);

}  // namespace frag
