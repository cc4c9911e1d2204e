// SPDX-License-Identifier: Apache-2.0
//
// The fragments that all networks of learn_from_scratch() share. They are read once, source by
// source, so that no image is decoded twice.
#pragma once

#include <cstdint>
#include <vector>

#include "libfrag/fetch/access.h"
#include "trainer/auto/prepare/items.h"
#include "trainer/data/fragment_set.h"

namespace frag::trainer {

struct ScratchFragments {
  FragmentSet set;
  // Per item, the indices in `set` of the fragments that classify it: upright ones, or itself.
  std::vector<std::vector<std::uint32_t>> of_items;
};

// A flag for each source of the catalogue: whether it belongs to an item.
std::vector<bool> sources_of_items(const Catalog& catalog, const Items& items);

// Reads about `per_source` fragments, at least 1, from each source of the items, independently of
// the other sources. Throws Errc::bad_input if an item has no fragment, else as read_fragments().
ScratchFragments read_scratch_fragments(Access& access, const Items& items, InputShape shape,
                                        std::uint64_t per_source, std::uint64_t seed);

}  // namespace frag::trainer
