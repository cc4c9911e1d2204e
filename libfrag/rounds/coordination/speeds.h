// SPDX-License-Identifier: Apache-2.0
//
// Learns how fast workers are, and sizes their tasks for Work::speed.
//
// Invariants: a task is sized to end when the fastest present worker would end a full one, or when
// its round is expected to close if that is sooner. It has at least 1/20 of the job's count. A
// worker that misses a round because it is slower than estimated gets less in the next.
//
// Pure functions of the state and of who is present; any thread while the state does not change.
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

  // Sets sender.speed, in fragments per second, from a task whose result was accepted or late.
  void learn(MemberRecord& sender, const TaskRecord& task) const;
  // Lowers the speed of a worker that still trains after its round closed, and may never deliver.
  void learn_unfinished(Change& change, const TaskRecord& task) const;

  // Returns the number of fragments for the worker's task in the open round; 0: the job's count.
  std::uint64_t count_for(const JobRecord& job, std::int64_t worker, const IsHere& is_here,
                          Millis now) const;

 private:
  double fastest(std::int64_t job, const IsHere& is_here) const;
  // Seconds since the open round had enough leases for its quorum; 0 if it still lacks some.
  double head_start(const JobRecord& job, Millis now) const;

  const State& state_;
};

}  // namespace frag::rounds
