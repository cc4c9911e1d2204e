// SPDX-License-Identifier: Apache-2.0
//
// Decides which files are deleted, according to a job's `keep` and `keep_weights`.
//
// Invariants: the versions kept are the first, the best, the newest `keep_weights`, those still to
// be measured, and those that a held task started from. Results that count are kept until `keep`
// newer rounds are closed. 0 keeps everything. Whatever is dropped once stays dropped.
//
// Pure functions of the state; any thread while the state does not change.
#pragma once

#include <cstdint>
#include <optional>
#include <set>

#include "libfrag/rounds/coordination/change.h"
#include "libfrag/rounds/coordination/rounds.h"
#include "libfrag/rounds/state.h"

namespace frag::rounds {

class Retention {
 public:
  // `state` must outlive this object.
  explicit Retention(const State& state) : state_(state), rounds_(state) {}

  // Adds all versions that are no longer kept, marked as pruned.
  void prune_weights(Change& change) const;
  // The round whose results became too old when the newest round of the current job closed; nullptr
  // if there is none.
  const RoundRecord* outdated_round() const;
  // Whether the file of the task's result must be kept.
  bool keeps(const TaskRecord& task) const;

 private:
  std::set<std::int64_t> kept_weights(const JobRecord& job) const;

  const State& state_;
  const Rounds rounds_;
};

}  // namespace frag::rounds
