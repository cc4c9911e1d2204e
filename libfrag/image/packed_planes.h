// SPDX-License-Identifier: Apache-2.0
//
// Compresses a stack of images without loss, so that numpy and zlib can undo it quickly. They could
// not undo the filters of PNG. Thread-safe.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace frag {

struct PackedPlanes {
  // Along each of these axes, every number but the first was replaced by its difference from the
  // one before it, modulo 2^bits. They are those that make the planes smaller.
  std::vector<int> differences;
  // The size of each plane's zlib stream (RFC 1950). Plane k has byte k of every pixel.
  std::vector<std::size_t> planes;
};

// Appends the planes to `out`. `numbers` have the `shape` [images, height, width, channels], which
// must not be empty, and 8 or 16 `bits`, in little-endian order.
PackedPlanes pack_planes(std::string_view numbers, const std::array<std::size_t, 4>& shape,
                         int bits, std::string& out);

}  // namespace frag
