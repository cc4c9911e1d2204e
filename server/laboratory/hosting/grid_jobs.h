// SPDX-License-Identifier: Apache-2.0
//
// What a laboratory's projects have on its grid. The name of each job begins with the label of its
// project. So the laboratory finds them all, also after a kill or a restore, and no other job of
// the same owner. Thread-safe.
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

  // Empty if the operator offers no grid.
  const std::string& address() const { return invited_.address; }
  std::string label_of(const std::string& project) const;

  // The ids of those that have a job there. Errors as http::Client.
  std::set<std::string> projects() const;
  // Stops and removes the jobs of that project, with their weights, and deletes these `copies`, as
  // from copies_on_grids(). Returns the addresses of other grids, which keep theirs. Errors as
  // http::Client.
  std::vector<std::string> clear(const std::string& project, const Json& copies) const;

 private:
  const std::string label_;
  const http::Invitation invited_;
};

}  // namespace frag::workbench
