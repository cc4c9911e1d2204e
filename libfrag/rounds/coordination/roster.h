// SPDX-License-Identifier: Apache-2.0
//
// Records what workers report about their machines, activity and absences, for the grid's status.
//
// Invariants: the roster decides nothing. An absence counts until its worker is heard from again,
// or has not repeated it for kAbsenceLasts. Workers that were silent for a day are not listed.
//
// Nothing is stored, since workers repeat their reports. One thread at a time.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/rounds/coordination/membership.h"
#include "libfrag/rounds/state.h"

namespace frag::rounds {

// Why a worker that is still running does not ask for tasks.
struct Absence {
  std::string why;
  bool is_failure = false;  // false: the worker only rests
};

class Roster {
 public:
  static constexpr Millis kAbsenceLasts = 180'000, kListedFor = 86'400'000;

  // The arguments must outlive this object.
  Roster(const State& state, const Membership& membership)
      : state_(state), membership_(membership) {}

  // Records the worker's system and device, each cut to a short line. Empty texts change nothing.
  void describe(const std::string& name, const Machine& machine, Millis now);
  // Records why a worker, joined or not, takes no tasks. Errors as Membership::join() for `name`.
  void note_absence(const std::string& name, Absence absence, Millis now);
  void note_speed(const std::string& name, double speed, Millis now);

  void note_phase(const std::string& name, const std::string& phase, Millis now);
  void note_spent(const std::string& name, std::int64_t job, const Spent& spent, Millis now);
  void note_link(const std::string& name, const Link& link, Millis now);

  // Returns the worker's link, its phase if `has_task`, and the costs of its last task. Unless
  // `job` is 0, costs that belong to another job are left out.
  Activity activity_of(const std::string& name, bool has_task, std::int64_t job = 0) const;
  // Whether the worker has reported a new measurement of its link within the last hour.
  bool knows_link(const std::string& name, Millis now) const;

  // Whether the worker's latest message, within kAbsenceLasts, said that it rests.
  bool rests(const WorkerRecord& worker, Millis now) const;

  // Lists the last day's workers by name. `at_work` sets the state and reason of each present one.
  std::vector<GridWorker> list(
      Millis now, const std::function<void(const WorkerRecord&, GridWorker&)>& at_work) const;

 private:
  struct Entry {
    Machine machine;
    double speed = 0;
    std::optional<Absence> absence;
    Millis absent = 0;  // when the worker last reported `absence`
    Millis changed = 0;
    Activity activity;
    std::int64_t spent_on = 0;  // the job that activity.spent belongs to
    Millis told_link = 0;
  };

  Entry& entry_of(const std::string& name, Millis now);

  const State& state_;
  const Membership& membership_;
  std::map<std::string, Entry> entries_;
};

}  // namespace frag::rounds
