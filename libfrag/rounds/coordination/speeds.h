// SPDX-License-Identifier: Apache-2.0
//
// Learns how fast workers are, and sizes their tasks for Work::speed.
//
// Invariants: a task is sized to end when the fastest worker here ends a full one, or when its
// round is expected to close if that is sooner. It has at least 1/20 of the job's count. A worker
// that misses a round because it is slower than was known gets less in the next.
//
// Pure functions of the state and of which workers are here; any thread while the state does not
// change.
#pragma once

#include <cstdint>

#include "libfrag/rounds/coordination/change.h"
#include "libfrag/rounds/coordination/membership.h"
#include "libfrag/rounds/state.h"

namespace frag::rounds {

class Speeds {
 public:
  // `state` must outlive this object.
  explicit Speeds(const State& state) : state_(state) {}

  // Learns from a task whose result, accepted or late, has arrived.
  void learn(MemberRecord& sender, const TaskRecord& task) const;
  // Learns from a worker that still trains after its round has closed. It may never send a result.
  void learn_unfinished(Change& change, const TaskRecord& task) const;

  // How many fragments to ask for in the open round; 0: as many as the job says.
  std::uint64_t count_for(const JobRecord& job, std::int64_t worker, const IsHere& is_here,
                          Millis now) const;

 private:
  double fastest(std::int64_t job, const IsHere& is_here) const;
  // Seconds since the open round had enough leases for its quorum; 0 if it still lacks some.
  double head_start(const JobRecord& job, Millis now) const;

  const State& state_;
};

}  // namespace frag::rounds
