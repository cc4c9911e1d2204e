// SPDX-License-Identifier: Apache-2.0
//
// Whether the members of groups are more similar than others: an analysis of variance with
// permutations within strata (PERMANOVA, Anderson 2001). Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <span>

#include "libfrag/similarity/appearance.h"

namespace frag {

// An image of a group. It is compared only with members of the same stratum, such as a class.
struct GroupMember {
  std::uint32_t stratum = 0, group = 0;
  Appearance appearance{};
};

struct Cohesion {
  double correlation = 0;  // intraclass: 0 for random groups, 1 if their members are equal
  bool is_significant = false;
};

// Tests whether members resemble their own group more than others, at the significance `level`. A
// correlation below `least` is never significant. Of many members, it tests a sample.
Cohesion cohesion_of(std::span<const GroupMember> members, double level, double least = 0);

}  // namespace frag
