// SPDX-License-Identifier: Apache-2.0
//
// Decides which part of the open round a worker gets.
//
// Invariants: a part is not handed out while it has a live lease or, in a synchronous round, a
// result that counts. A worker keeps its part between rounds if that part is free. In a synchronous
// round, a worker that delivered gets a second part only if the outstanding leases cannot reach the
// quorum.
//
// Pure functions of the state and of which workers are here; any thread while the state does not
// change.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libfrag/rounds/coordination/change.h"
#include "libfrag/rounds/coordination/membership.h"
#include "libfrag/rounds/state.h"

namespace frag::rounds {

class Parts {
 public:
  // `state` must outlive this object.
  explicit Parts(const State& state) : state_(state) {}

  // Whether a result for the part counts in the synchronous round.
  bool taken(std::int64_t part) const;
  bool free(std::int64_t part) const;
  // The part that the worker had last, if it is free; otherwise the lowest free part, preferring
  // parts whose previous worker is not here. Parts with an overdue task come last. nullopt if no
  // part is free.
  std::optional<std::int64_t> part_for(const JobRecord& job, std::int64_t worker,
                                       const IsHere& is_here) const;
  // Whether the worker has a result in the open round and the quorum can be met without a second
  // one from it.
  bool has_done_enough(std::int64_t worker) const;
  // Whether the worker has a result in a round that is not over.
  bool has_delivered(std::int64_t worker) const;
  // Whether another worker trains and the open step is in the rule's warm start, in which workers
  // train one at a time.
  bool awaits_turn() const;

  // Adds a new task for the part in the open round, and records the part as the worker's. `newest`
  // is the newest task that an asynchronous job issued for the part; other jobs pass nullopt.
  TaskRecord issue(Change& change, std::int64_t worker, std::int64_t part, std::uint64_t count,
                   const std::optional<TaskRecord>& newest) const;
  // The message that describes the task to its worker.
  Lease lease_of(const TaskRecord& task) const;

 private:
  bool blocks_part(const TaskRecord& task) const;
  std::optional<TaskRecord> number(TaskRecord& task, const std::optional<TaskRecord>& newest) const;

  const State& state_;
};

}  // namespace frag::rounds
