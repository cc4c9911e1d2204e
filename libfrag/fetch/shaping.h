// SPDX-License-Identifier: Apache-2.0
//
// Renders fragments in the shape of a network's input. A mirror that does this sends no more than
// that input, and the pixels equal those that the worker would have made. Pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libfrag/dataset/fragment_shape.h"
#include "libfrag/dataset/renderer.h"

namespace frag {

struct Shaping {
  static constexpr std::uint64_t kMostBytes = std::uint64_t{4} << 20;

  InputShape shape;                      // its `window` must be 0
  std::optional<std::uint64_t> turns{};  // seed of random angles, as ReadRequest::free_turns

  bool operator==(const Shaping&) const = default;

  // Returns the size of one rendered fragment's pixels.
  std::uint64_t bytes() const {
    return static_cast<std::uint64_t>(shape.edge * shape.edge * shape.channels * shape.bits / 8);
  }
  // Renders fragment `id` in `shape`. With `turns`, its `position` in the sample picks its angle.
  Image render(const Catalog& catalog, const DecodedSource& source, FragmentId id,
               std::uint64_t position) const;
};

// Returns the angle and frame of fragment `id` after a random rotation, which `seed` and its
// `position` in the sample decide. nullopt if it does not fit there, and so keeps its own angle.
std::optional<TileView> free_view(const Catalog& catalog, std::uint64_t seed,
                                  std::uint64_t position, FragmentId id);

}  // namespace frag
