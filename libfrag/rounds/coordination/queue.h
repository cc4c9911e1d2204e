// SPDX-License-Identifier: Apache-2.0
//
// Decides in which order queued jobs start.
//
// Invariants: owners take turns. Owners that have had no job come first, then the one whose last
// job started longest ago. Each owner's jobs start in the order of their submission.
//
// Pure functions of the state; any thread while the state does not change.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "libfrag/rounds/state.h"

namespace frag::rounds {

// The most jobs that may wait at once, whether or not their first weights have arrived.
inline constexpr std::size_t kMostQueued = 1'000;

// Returns the ids of the jobs in JobState::queued, in the order in which they would start.
std::vector<std::int64_t> queue_order(const State& state);

}  // namespace frag::rounds
