// SPDX-License-Identifier: Apache-2.0
//
// What each role may do with a job; docs/reference/rounds.md has the table. Pure functions.
#pragma once

#include <optional>

#include "libfrag/rounds/store.h"
#include "server/access/token_file.h"

namespace frag::aggregator {

enum class Right {
  watch,    // reading the job's status and tables
  weights,  // reading the job's weights
  results,  // reading the job's computed parts, and barring the workers that computed them
  begin,    // uploading the job's first weights
  control,  // pausing, resuming and stopping the job
  remove,
};

// Returns the roles of which a token needs at least one to have `right` for any job.
Roles roles_for(Right right);

// Throws HttpError 403 unless `token` has `right` for `job`; check roles_for() first. nullopt
// passes: it means that the aggregator requires no tokens.
void require_right(Right right, const std::optional<Token>& token, const rounds::JobRecord& job);

// Whether the job is open or paused. Only then may workers read its private images and weights.
inline bool is_running(const rounds::JobRecord& job) {
  return job.state == rounds::JobState::open || job.state == rounds::JobState::paused;
}

}  // namespace frag::aggregator
