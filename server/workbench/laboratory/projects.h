// SPDX-License-Identifier: Apache-2.0
//
// All projects of a laboratory, and the one queue of their tasks. The queue is not stored: each
// project keeps its task with the time at which it was asked for. Thread-safe.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "server/workbench/laboratory/hosted_project.h"

namespace frag::workbench {

class Projects {
 public:
  using Shared = std::shared_ptr<HostedProject>;

  // As HostedProject. Tasks that were interrupted continue in their order.
  Projects(const LaboratoryOptions& options, std::string grid);

  std::vector<Shared> of_member(const std::string& person) const;
  // HttpError 404 both if there is no such project and if the person is no member of it.
  Shared find(const std::string& id, const std::string& person) const;
  // HttpError 409 if that person is a member of too many.
  Shared add(const std::string& name, const std::string& person);
  void remove(const Shared& project);

  // In their order: "by", "kind", "waiting" and "seconds_left", and for members "project" and
  // "name".
  Json queue(const std::string& person) const;

 private:
  std::vector<Shared> all() const;
  void give_turns();

  const LaboratoryOptions& options_;
  const std::string grid_;
  mutable std::mutex mutex_;  // guards the two below
  std::map<std::string, Shared> projects_;
  std::vector<std::pair<Shared, Json>> queue_;
  std::jthread thread_;  // last, so that it ends first
};

}  // namespace frag::workbench
