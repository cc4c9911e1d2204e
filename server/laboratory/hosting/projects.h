// SPDX-License-Identifier: Apache-2.0
//
// All projects of a laboratory, and the disk that they share. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "server/laboratory/hosting/hosted_project.h"

namespace frag::workbench {

class Projects {
 public:
  using Shared = std::shared_ptr<HostedProject>;

  explicit Projects(const SharedServices& services);  // `services` must outlive this object

  std::vector<Shared> all() const;
  std::vector<Shared> of_member(const std::string& person) const;
  // Returns the project with this id, or null.
  Shared with_id(const std::string& id) const;
  // Returns the project `id`. HttpError 404 both if it is unknown and if `person` is no member.
  Shared find(const std::string& id, const std::string& person) const;
  // Creates a project with `person` as its member. HttpError 409 if `person` has 50 already.
  Shared add(const std::string& name, const std::string& person);
  // Deletes a project, and logs `by` whom. Returns the grids that may still hold data of it.
  std::vector<std::string> remove(const Shared& project, const std::string& by);

  // Returns the bytes that all projects use on disk.
  std::uint64_t used() const;
  // Returns a message if `bytes` more would break --min-free or --disk; empty if they fit.
  std::string lack_of_room(std::uint64_t bytes = 0) const;

 private:
  const SharedServices& services_;
  mutable std::mutex mutex_;  // guards projects_
  std::map<std::string, Shared> projects_;
};

// False also if the project's record is broken, so that this locks out only its own members.
bool is_member(const HostedProject& project, const std::string& person);

}  // namespace frag::workbench
