// SPDX-License-Identifier: Apache-2.0
//
// Runs a job of `fragtrain auto` on this machine or on a grid, so that the same command continues
// it after a stop.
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
  std::string key;    // stands for all that decides it, besides the data and the number of workers
  std::string phase;  // names its progress
  // The text of its file. A job that has begun keeps that, however many workers there are now.
  std::function<std::string(const std::string& name, const Workforce&)> plan;
  std::function<void(const JobFile&)> begin;
  std::function<void(const std::string& weights)> take;  // their last version
};

// `folder` gets its file and its progress. `grid` may be null.
void run_job(const NetworkJob& job, const std::filesystem::path& folder, Grid* grid);
bool has_job_begun(const GridData& data, const std::string& key,
                   const std::filesystem::path& folder);

// In all its rounds.
std::uint64_t fragments_of(const rounds::JobSpec& job);

// Tells their number as a choice, and returns it.
std::int64_t tell_workers(Grid& grid);

}  // namespace frag::trainer
