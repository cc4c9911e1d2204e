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

class JobRun {
 public:
  // `folder` gets its file and its progress. `key` stands for all that decides it, besides the data
  // and the number of workers. `grid` may be null. Both must outlive it.
  JobRun(const GridData& data, std::filesystem::path folder, const std::string& key, Grid* grid);

  bool uses_grid() const { return grid_ != nullptr && !grid_->has_failed(); }
  bool has_begun() const;
  std::filesystem::path file() const;

  // Writes the text that `plan` gives for the job's name and its workers. A job that has
  // begun keeps its plan, however many there are now.
  JobFile planned(
      const std::function<std::string(const std::string& name, const Workforce&)>& plan) const;
  // Returns the last version of its weights. `phase` names the progress.
  std::string train(const JobFile& job, const std::string& phase) const;

 private:
  const GridData& data_;
  const std::filesystem::path folder_;
  const std::string name_;
  Grid* const grid_;
};

// In all its rounds.
std::uint64_t fragments_of(const rounds::JobSpec& job);

}  // namespace frag::trainer
