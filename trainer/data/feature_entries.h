// SPDX-License-Identifier: Apache-2.0
//
// Parses the entries that make up a part of a job that computes features. [FIRST, COUNT] stands for
// a range of fragment ids, and [SOURCE, TILE, INPUT, TURNED, [NUMBER, ...]] for views. The
// functions are pure, and throw Errc::bad_input if the entry does not fit the dataset.
#pragma once

#include <cstdint>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "trainer/data/settings/view_plan.h"

namespace frag::trainer {

inline constexpr char kFeatureParts[] = "features";        // the kind of such a rounds::Computation
inline constexpr std::uint64_t kFragmentsOfEntry = 16;     // the most fragments in one entry
inline constexpr std::int64_t kLargestInputOfPart = 4096;  // the largest input edge, in pixels

// The views to compute of one source image. `tiles` are numbers in the view_grid() of `scale`.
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
