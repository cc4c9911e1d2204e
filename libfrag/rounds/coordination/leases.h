// SPDX-License-Identifier: Apache-2.0
//
// Tracks how long the lease of each held task lasts.
//
// Invariant: a lease ends one lease length of its job after it was last renewed. These times are
// not stored. After a restart every held task gets a full length again, and deadlines wait as long,
// because no worker could send a heartbeat or a result in the meantime.
//
// Every held task of the state has a lease here. One thread at a time.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/rounds/state.h"

namespace frag::rounds {

class Leases {
 public:
  // `state` must outlive this object.
  explicit Leases(const State& state) : state_(state) {}

  // Gives every held task a full length and starts the grace period.
  void restart(Millis now);
  // Restarts the task's lease; the task need not be in the state yet.
  void renew(const TaskRecord& task, Millis now);
  void end(const std::string& task);
  void end_all();

  // The held tasks whose lease is over, in ascending order of their ids.
  std::vector<TaskRecord> dead(Millis now) const;
  // When the next lease of a held task ends; nullopt if no task is held.
  std::optional<Millis> next_end() const;
  // The task that the worker holds; nullptr if it holds none. Valid until the state changes.
  const TaskRecord* held_by(std::int64_t worker) const;
  // The end of the grace period: no deadline takes effect before.
  Millis grace() const { return grace_; }

 private:
  // nullptr unless the task is held.
  const TaskRecord* held_task(const std::string& id) const;

  const State& state_;
  std::map<std::string, Millis> ends_;                 // by task
  std::set<std::pair<Millis, std::string>> in_order_;  // the same, by time
  Millis grace_ = 0;
};

}  // namespace frag::rounds
