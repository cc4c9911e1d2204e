// SPDX-License-Identifier: Apache-2.0
//
// Keeps a round from waiting for its slowest worker, as MapReduce does with its backup tasks (Dean
// and Ghemawat 2004).
//
// Invariants: a task becomes overdue if it takes `repeat_after` times the usual time, and at least
// kLeastDelay more than that, or if its worker reports trouble or no progress. The worker keeps its
// lease, but a waiting one may get the same part, and the first result counts. The worker is slow
// from then on, until it delivers in time. A slow worker leaves the free parts to others if enough
// of those are idle, and its own tasks become overdue sooner. Asynchronous jobs wait for nobody, so
// only trouble and a lack of progress count there. None of this applies to a job in which a worker
// has images of its own.
//
// Nothing is stored: after a restart, the usual time is learned again. One thread at a time.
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
  // Tasks of a second or two vary by that much on any busy desktop.
  static constexpr Millis kLeastDelay = 3'000;
  // A lost packet can stop a transfer for several seconds.
  static constexpr Millis kLongestStandstill = 15'000;

  // `state` must outlive this object.
  explicit Stragglers(const State& state) : state_(state) {}

  // Forgets the last job.
  void begin(std::int64_t job);
  void note_own_data() { job_.has_own_data = true; }

  // Call these once the task is in the state.
  void note_issued(const TaskRecord& task);
  void note_accepted(const TaskRecord& task);

  // Adds the task as overdue if the heartbeat shows that it is stuck.
  void note_beat(Change& change, const TaskRecord& task, const Beat& beat);

  // Adds the tasks that have become overdue. Returns whether its time had come, so that a waiting
  // worker may now get a part; if so, call done_looking() once the change is stored.
  bool look(Change& change);
  void done_looking(Millis now);
  // When look() next has work to do.
  std::optional<Millis> next_look() const { return job_.next_look; }

  // Whether the worker should leave the open round's free parts to faster ones for now.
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
    std::optional<Millis> usual = {};   // their median
    std::set<std::int64_t> slow = {};
    std::map<std::int64_t, Progress> progress = {};  // by worker
    std::optional<Millis> next_look = {};
  };

  bool applies() const;
  // The time after which a task is overdue; nullopt while there is no usual one.
  std::optional<Millis> patience(bool is_slow) const;
  std::optional<Millis> due(const TaskRecord& task) const;
  void look_by(std::optional<Millis> when);
  void give_way(Change& change, const TaskRecord& task, const std::string& why);

  const State& state_;
  OfJob job_;
};

}  // namespace frag::rounds
