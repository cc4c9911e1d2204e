// SPDX-License-Identifier: Apache-2.0
//
// The largest norm that an honest change of a job can have, by JobSpec::norm_factor.
//
// Invariants: there is no limit before round 1 is closed. From then on it is norm_factor times the
// larger of two medians: over the results of the first 5 and of the newest 5 closed rounds. The
// first ones keep it from shrinking with the changes of a network that has learned its data. Jobs
// whose workers keep changes back have no limit, because their first changes say little about later
// ones.
//
// Reads the store once per closed round. One thread at a time.
#pragma once

#include <cstdint>
#include <utility>

#include "libfrag/rounds/state.h"

namespace frag::rounds {

class UsualNorm {
 public:
  // The arguments must outlive this object.
  UsualNorm(const State& state, Store& store) : state_(state), store_(store) {}

  // 0: no limit. Errc::io if the store fails.
  double limit(const JobRecord& job);

 private:
  double median(std::int64_t job, std::int64_t first, std::int64_t last);

  const State& state_;
  Store& store_;
  std::pair<std::int64_t, std::int64_t> known_;  // the job and round that the next member includes
  double usual_ = 0;
};

}  // namespace frag::rounds
