// SPDX-License-Identifier: Apache-2.0
//
// Runs a job of `fragtrain auto` locally or on a grid, so that the same command can resume it.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>

#include "trainer/auto/plan/link_plan.h"
#include "trainer/grid/grid.h"
#include "trainer/grid/grid_data.h"
#include "trainer/grid/submit/job_file.h"

namespace frag::trainer {

struct NetworkJob {
  const GridData& data;
  std::string key;    // identifies all inputs besides the data and the number of workers
  std::string phase;  // the name of its progress bar
  // Makes the text of the job file. A resumed job keeps its file, even if the workers have changed.
  std::function<std::string(const std::string& name, const Workforce&)> plan;
  std::function<void(const JobFile&)> begin;             // called before the training
  std::function<void(const std::string& weights)> take;  // receives the final weights
};

// Trains or resumes `job` on `grid`, or locally if that is null. `folder` keeps file and progress.
void run_job(const NetworkJob& job, const std::filesystem::path& folder, Grid* grid);
bool has_job_begun(const GridData& data, const std::string& key,
                   const std::filesystem::path& folder);

// The fragments that all nodes of `job` draw in all its rounds.
std::uint64_t fragments_of(const rounds::JobSpec& job);

// Logs the number of the grid's workers as a choice, and returns it.
std::int64_t tell_workers(Grid& grid);

}  // namespace frag::trainer
