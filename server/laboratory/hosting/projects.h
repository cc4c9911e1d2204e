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

  // `premises` must outlive it.
  explicit Projects(const Premises& premises);

  std::vector<Shared> all() const;
  std::vector<Shared> of_member(const std::string& person) const;
  // Null if there is none.
  Shared with_id(const std::string& id) const;
  // HttpError 404 both if there is no such project and if the person is no member of it.
  Shared find(const std::string& id, const std::string& person) const;
  // HttpError 409 if that person is a member of too many.
  Shared add(const std::string& name, const std::string& person);
  // Returns as HostedProject::remove().
  std::vector<std::string> remove(const Shared& project, const std::string& by);

  // The bytes of all of them.
  std::uint64_t used() const;
  // Why the laboratory cannot take that many bytes more; empty if it can.
  std::string lack_of_room(std::uint64_t bytes = 0) const;

 private:
  const Premises& premises_;
  mutable std::mutex mutex_;  // guards projects_
  std::map<std::string, Shared> projects_;
};

// False if its record is broken, which locks out only its own members.
bool is_member(const HostedProject& project, const std::string& person);

}  // namespace frag::workbench
