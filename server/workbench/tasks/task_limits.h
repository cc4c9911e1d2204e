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
  // Starts the task's clock. `terms` must outlive this object.
  explicit TaskLimits(const Terms& terms) : terms_(terms) {}

  // Returns a message if the task is over its time or memory limit, and else "". Call it often.
  std::string excess();

 private:
  using Clock = std::chrono::steady_clock;

  const Terms& terms_;
  const Clock::time_point began_ = Clock::now();
  Clock::time_point next_look_ = began_;
};

}  // namespace frag::workbench
