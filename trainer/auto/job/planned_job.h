// SPDX-License-Identifier: Apache-2.0
//
// Completes a user's job file by the plan (open_keys.h), for `submit`, `up` and `simulate`.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "trainer/auto/plan/link_plan.h"
#include "trainer/grid/submit/prepared_job.h"

namespace frag::trainer {

struct JobVenue {
  std::vector<std::string> places = {};  // of the dataset; they replace the job's mirrors
  Workforce workforce = {};              // the workers that are present
  bool is_grid = false;                  // each worker has a core of its own; else all share two
};

struct PlannedJob : JobFile {
  std::filesystem::path plan_file = {};  // where announce() writes all keys; empty: no plan
  Json mirrors = {};                     // as the file states them
};

// Parses `table`, read from `path`, and plans its open keys. Errors as job_file_of() and OpenKeys.
PlannedJob plan_job(JobTable table, const std::filesystem::path& path, const JobVenue& venue);

// Logs the job and its estimated time, and writes its `plan_file`. A round takes as long as this
// process would for `tasks_in_turn` tasks. `where` ends the sentence, as "on this machine".
void announce(const PlannedJob& job, const PreparedJob& prepared, double tasks_in_turn,
              const std::string& where);

}  // namespace frag::trainer
