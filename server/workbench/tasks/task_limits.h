// SPDX-License-Identifier: Apache-2.0
//
// Watches the time and the memory of a task, so that no member of a laboratory starves the others.
#pragma once

#include <chrono>
#include <string>

#include "server/workbench/project/project.h"

namespace frag::workbench {

class TaskLimits {
 public:
  // The time counts from now. `terms` must outlive it.
  explicit TaskLimits(const Terms& terms) : terms_(terms) {}

  // Why the task must end, with the way out; empty while it may go on. Call it often.
  std::string excess();

 private:
  using Clock = std::chrono::steady_clock;

  const Terms& terms_;
  const Clock::time_point began_ = Clock::now();
  Clock::time_point next_look_ = began_;
};

}  // namespace frag::workbench
