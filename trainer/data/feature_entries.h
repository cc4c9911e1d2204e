// SPDX-License-Identifier: Apache-2.0
//
// What a part of a job for features consists of: a list of entries. [FIRST, COUNT] stands for the
// fragments with these ids, and [SOURCE, TILE, INPUT, TURNED, [NUMBER, ...]] for views.
//
// Pure functions. All throw Errc::bad_input if the entry does not fit the dataset.
#pragma once

#include <cstdint>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "trainer/data/settings/view_plan.h"

namespace frag::trainer {

inline constexpr char kFeatureParts[] = "features";
inline constexpr std::uint64_t kFragmentsOfEntry = 16;     // at most
inline constexpr std::int64_t kLargestInputOfPart = 4096;  // pixels per edge

// Tiles of view_grid() for that scale.
struct WantedViews {
  std::uint32_t source = 0;
  ViewScale scale;
  std::vector<std::uint64_t> tiles;
};

[[noreturn]] void refuse_entry();

bool is_of_fragments(const Json& entry);
std::vector<FragmentId> fragments_in(const Json& entry, const Catalog& catalog);
WantedViews views_in(const Json& entry, const Catalog& catalog);

}  // namespace frag::trainer
