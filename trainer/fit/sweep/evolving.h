// SPDX-License-Identifier: Apache-2.0
//
// Trains the generations of an evolution as the runs of a sweep.
#pragma once

#include <functional>

#include "trainer/fit/sweep/sweep.h"

namespace frag::trainer {

// Builds a sweep's run from swept settings. Throws Errc::usage if they contradict each other.
using SettleRun = std::function<SweepRun(const SweptSettings&)>;

// Whether evolve() trains its runs, or only lists those that the results so far determine.
enum class Evolving { train, list };

// Adds generation after generation to the empty `sweep`, and trains it or waits for other processes
// to do so. Errors as Sweep::train(), and as `settle` in the first generation.
void evolve(const SweepFile& file, const SettleRun& settle, Access& access, Sweep& sweep,
            Evolving how);

}  // namespace frag::trainer
