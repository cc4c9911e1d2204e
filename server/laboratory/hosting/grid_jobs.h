// SPDX-License-Identifier: Apache-2.0
//
// Lists and deletes the jobs that a laboratory's projects have on its grid. Each job's name begins
// with its project's label, so the laboratory finds all its jobs, also after a kill or a restore,
// and no other job of the same owner. Thread-safe.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "libfrag/http/invitation.h"
#include "server/laboratory/state/options.h"

namespace frag::workbench {

class GridJobs {
 public:
  explicit GridJobs(const LaboratoryOptions& options);

  // The grid's address; empty if the operator offers no grid.
  const std::string& address() const { return invited_.address; }
  // Returns the prefix of the names of all jobs of the project with this id.
  std::string label_of(const std::string& project) const;

  // Returns the ids of the projects that have a job on the grid. Errors as http::Client.
  std::set<std::string> projects() const;
  // Stops and removes a project's jobs with their weights, and deletes its `copies` of images (see
  // copies_on_grids()). Returns the other grids, which keep their copies. Errors as http::Client.
  std::vector<std::string> clear(const std::string& project, const Json& copies) const;

 private:
  const std::string label_;
  const http::Invitation invited_;
};

}  // namespace frag::workbench
