// SPDX-License-Identifier: Apache-2.0
//
// What each role may do with a job; docs/reference/rounds.md has the table. Pure functions.
#pragma once

#include <optional>

#include "libfrag/rounds/store.h"
#include "server/access/token_file.h"

namespace frag::aggregator {

enum class Right {
  watch,    // its status and tables
  weights,  // reading its versions
  results,  // reading its computed parts, and barring the workers that computed them
  begin,    // sending its first weights
  control,  // pausing, resuming and stopping it
  remove,
};

// The roles of which a token needs one, whichever job is meant.
Roles roles_for(Right right);

// HttpError 403 unless the token has that right. Without one, the aggregator requires none.
void require_right(Right right, const std::optional<Token>& token, const rounds::JobRecord& job);

// Only then may workers read its images and weights.
inline bool is_running(const rounds::JobRecord& job) {
  return job.state == rounds::JobState::open || job.state == rounds::JobState::paused;
}

}  // namespace frag::aggregator
