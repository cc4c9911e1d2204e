// SPDX-License-Identifier: Apache-2.0
//
// Tells a worker from which kept state a task continues (task_memory.h). Values; any thread.
#pragma once

#include <cstdint>
#include <string>

#include "libfrag/rounds/messages.h"

namespace frag::trainer {

struct TaskKey {
  std::int64_t job = 0;
  std::string fingerprint;  // of the job's settings; tells jobs with the same number apart
  std::string task;
  std::string accepted;  // this worker's newest task that counts in the job; empty: none
  std::int64_t round = 0;
};

TaskKey key_of(const rounds::Lease& lease);

}  // namespace frag::trainer
