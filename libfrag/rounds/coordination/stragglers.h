// SPDX-License-Identifier: Apache-2.0
//
// Keeps a round from waiting for its slowest worker, as MapReduce does with its backup tasks (Dean
// and Ghemawat 2004).
//
// Invariants: a task becomes overdue if it takes `repeat_after` times the median time, and at least
// kLeastDelay more than the median, or if its worker reports trouble or no progress. The worker
// keeps its lease, but a waiting one may get the same partition, and the first result counts. The
// worker counts as slow until it delivers in time. A slow worker leaves free partitions to others
// if enough of them are idle, and its own tasks become overdue sooner. Asynchronous jobs wait for
// nobody, so only trouble and a lack of progress count there. None of this applies to a job in
// which a worker has its own images.
//
// Nothing is stored: after a restart, the median time is learned again. One thread at a time.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "libfrag/rounds/coordination/change.h"
#include "libfrag/rounds/state.h"

namespace frag::rounds {

class Stragglers {
 public:
  // The least delay that is overdue. Tasks of a second or two vary this much on a busy desktop.
  static constexpr Millis kLeastDelay = 3'000;
  // The least time without progress that counts as stuck. A lost packet can stall for seconds.
  static constexpr Millis kLongestStandstill = 15'000;

  // `state` must outlive this object.
  explicit Stragglers(const State& state) : state_(state) {}

  // Starts to track `job`, and forgets the previous job if that was another one.
  void begin(std::int64_t job);
  void note_own_data() { job_.has_own_data = true; }

  // Record that a task was leased, or its result accepted. Call them once the state has the task.
  void note_issued(const TaskRecord& task);
  void note_accepted(const TaskRecord& task);

  // Marks `task` as overdue in `change` if the heartbeat reports trouble or a long standstill.
  void note_beat(Change& change, const TaskRecord& task, const Beat& beat);

  // Marks late tasks as overdue in `change`. Returns false if next_look() has not come yet. If
  // true, a waiting worker may get a partition; call done_looking() once `change` is stored.
  bool look(Change& change);
  void done_looking(Millis now);
  // Returns when look() must next be called; nullopt if no deadline is pending.
  std::optional<Millis> next_look() const { return job_.next_look; }

  // Whether a slow worker should leave the open round's free partitions to idle, faster ones.
  bool should_yield(std::int64_t worker, const std::function<bool(std::int64_t)>& is_idle,
                    Millis now);

 private:
  struct Progress {
    std::string task;
    std::int64_t done = 0;
    Millis since = 0;
  };
  struct OfJob {
    std::int64_t id = 0;
    bool has_own_data = false;
    std::deque<Millis> durations = {};  // of the newest accepted tasks
    std::optional<Millis> usual = {};   // the median of `durations`
    std::set<std::int64_t> slow = {};
    std::map<std::int64_t, Progress> progress = {};  // by worker
    std::optional<Millis> next_look = {};
  };

  bool applies() const;
  // Returns the duration after which a task is overdue; nullopt if none is known or applies.
  std::optional<Millis> patience(bool is_slow) const;
  std::optional<Millis> due(const TaskRecord& task) const;
  void look_by(std::optional<Millis> when);
  void give_way(Change& change, const TaskRecord& task, const std::string& why);

  const State& state_;
  OfJob job_;
};

}  // namespace frag::rounds
