// SPDX-License-Identifier: Apache-2.0
//
// One of the jobs that a simulation compares.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "trainer/grid/submit/prepared_job.h"

namespace frag::trainer {

// What differs from the job file.
struct JobVariant {
  std::optional<double> quorum;
  std::optional<std::string> rule;     // with the settings that a new job gets
  std::optional<std::int64_t> passes;  // over the local set, in each task
};

// If only one of the two rules is asynchronous, the number of steps changes, so that the job trains
// on as many fragments. Throws Errc::bad_input for an unknown rule, or one that does not work with
// the job's other settings.
PreparedJob with(const PreparedJob& job, const JobVariant& variant);

}  // namespace frag::trainer
