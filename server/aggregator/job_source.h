// SPDX-License-Identifier: Apache-2.0
//
// Gives the web page, the tables and the metrics read access to jobs: from the coordinator under
// its mutex, or from a test.
#pragma once

#include <cstdint>
#include <functional>

#include "libfrag/rounds/coordinator.h"

namespace frag::aggregator {

// The functions are thread-safe.
struct JobSource {
  std::function<rounds::JobNumbers()> numbers;
  // Errc::not_found if the job does not exist.
  std::function<rounds::JobStatus(std::int64_t job)> status;
  std::function<std::uint64_t()> changes;  // grows when anything except the time changes
};

}  // namespace frag::aggregator
