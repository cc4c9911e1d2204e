// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/level_block.h"

#include <algorithm>
#include <utility>

namespace frag {

LevelBlock join_levels(std::vector<LevelBlock> parts) {
  if (parts.size() == 1) return std::move(parts.front());
  std::size_t channels = 0;
  for (const LevelBlock& part : parts) channels += part.channels;
  LevelBlock all(parts.front().width, parts.front().height, channels, parts.front().bits);
  for (std::int64_t y = 0; y < all.height; ++y) {
    double* to = all.at(0, y).data();
    for (const LevelBlock& part : parts) {
      for (const double& from : part.at(0, y)) {
        for (std::int64_t x = 0; x < all.width; ++x) to[x * channels] = (&from)[x * part.channels];
        ++to;
      }
    }
  }
  return all;
}

}  // namespace frag
