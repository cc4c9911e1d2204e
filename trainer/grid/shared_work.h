// SPDX-License-Identifier: Apache-2.0
//
// Work that an owner shares with the workers of a grid. They take its pieces from the front, as the
// parts of a job. The owner computes from the back, and ends the job when the two have met.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "trainer/grid/grid.h"
#include "trainer/grid/part_sizes.h"

namespace frag::trainer {

struct WorkPiece {
  Json entry;                      // a part is a list of these
  double seconds = 0;              // the estimated time on one core
  std::uint64_t result_bytes = 0;  // an upper bound on the size of its result
};

struct SharedWork {
  std::vector<WorkPiece> pieces;
  // Returns the dataset for the workers. Called just before each job is sent, on another thread.
  std::function<const GridData&()> data;
  // `is_done` and `compute` take indices of `pieces`. `compute` works locally, and stores results.
  std::function<bool(std::size_t)> is_done;
  std::function<void(std::span<const std::size_t>)> compute;
  bool side_by_side = false;  // `compute` runs its pieces in parallel, so it gets several at once
  std::size_t most_parts = kMostParts;
};

// Computes `work` on the grid and here, filling in the parts of `job`. A faulty worker's parts go
// into another job. The caller must compute what stays missing. Errors as Grid and the callbacks.
void share_work(Grid& grid, GridWork& job, const SharedWork& work, const PartTaker& taker);

}  // namespace frag::trainer
