// SPDX-License-Identifier: Apache-2.0
//
// Trains the runs of a sweep on a grid, one run per part: the owner's and the workers' side.
#pragma once

#include "trainer/fit/sweep/sweep.h"
#include "trainer/grid/grid.h"

namespace frag::trainer {

inline constexpr char kFitParts[] = "fit";

// Has workers train `runs`, stores each result in its run's folder, and calls `finished`. `access`
// reads the original of `data`. Errors as Grid; Errc::usage for a TorchScript module.
void train_on_grid(Grid& grid, const GridData& data, Access& access,
                   const std::vector<const SweepRun*>& runs, const Sweep::Finished& finished);

// Trains one run on a worker, and returns its record and the files of its folder.
ComputedPart compute_fit(const PartInput& input);

}  // namespace frag::trainer
