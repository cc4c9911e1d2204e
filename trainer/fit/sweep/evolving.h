// SPDX-License-Identifier: Apache-2.0
//
// Trains the generations of an evolution as the runs of a sweep.
#pragma once

#include <functional>

#include "trainer/fit/sweep/sweep.h"

namespace frag::trainer {

// The settled run with these settings. Throws Errc::usage if they contradict each other.
using SettleRun = std::function<SweepRun(const SweptSettings&)>;

// Adds only the runs that the results so far determine.
enum class Evolving { train, list };

// `sweep` has no runs yet. Waits for those that other processes train. Errors as Sweep::train(),
// and as `settle` in the first generation.
void evolve(const SweepFile& file, const SettleRun& settle, Access& access, Sweep& sweep,
            Evolving how);

}  // namespace frag::trainer
