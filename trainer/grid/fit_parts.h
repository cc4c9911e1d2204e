// SPDX-License-Identifier: Apache-2.0
//
// The runs of a sweep as parts of a job, for its owner and its workers.
#pragma once

#include "trainer/fit/sweep/sweep.h"
#include "trainer/grid/grid.h"

namespace frag::trainer {

inline constexpr char kFitParts[] = "fit";

// As Sweep::Elsewhere; `access` reads the original of `data`. Errors as Grid; Errc::usage for a
// TorchScript module.
void train_on_grid(Grid& grid, const GridData& data, Access& access,
                   const std::vector<const SweepRun*>& runs, const Sweep::Finished& finished);

ComputedPart compute_fit(const PartInput& input);

}  // namespace frag::trainer
