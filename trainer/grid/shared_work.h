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
  double seconds = 0;              // of one core, as estimated
  std::uint64_t result_bytes = 0;  // at most
};

struct SharedWork {
  std::vector<WorkPiece> pieces;
  // Called just before each job is sent, on another thread.
  std::function<const GridData&()> data;
  // These two take the numbers of pieces. `compute` does them here, and keeps their results.
  std::function<bool(std::size_t)> is_done;
  std::function<void(std::span<const std::size_t>)> compute;
  bool side_by_side = false;  // each thread of `compute` takes pieces of its own
  std::size_t most_parts = kMostParts;
};

// Fills in the parts of `job`. Those of a faulty worker go into another job. What is missing in the
// end is left to the caller. Errors as Grid, and those of the functions.
void share_work(Grid& grid, GridWork& job, const SharedWork& work, const PartTaker& taker);

}  // namespace frag::trainer
