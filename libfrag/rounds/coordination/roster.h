// SPDX-License-Identifier: Apache-2.0
//
// What workers say about their machines and their absences, for those who look at the grid.
//
// Invariants: it decides nothing. An absence counts until its worker is heard from again, or has
// not repeated it for kAbsenceLasts. Workers that were silent for a day are not listed.
//
// Nothing is stored: workers repeat it all. One thread at a time.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/rounds/coordination/membership.h"
#include "libfrag/rounds/state.h"

namespace frag::rounds {

// Why a worker that stays does not ask for tasks.
struct Absence {
  std::string why;
  bool is_failure = false;  // otherwise it rests
};

class Roster {
 public:
  static constexpr Millis kAbsenceLasts = 180'000, kListedFor = 86'400'000;

  // The arguments must outlive this object.
  Roster(const State& state, const Membership& membership)
      : state_(state), membership_(membership) {}

  // Texts are cut to one short line. An empty one leaves what is known.
  void describe(const std::string& name, const Machine& machine, Millis now);
  // The worker need not have joined. Errors as Membership::join() for its name.
  void note_absence(const std::string& name, Absence absence, Millis now);
  void note_speed(const std::string& name, double speed, Millis now);

  void note_phase(const std::string& name, const std::string& phase, Millis now);
  void note_spent(const std::string& name, std::int64_t job, const Spent& spent, Millis now);
  void note_link(const std::string& name, const Link& link, Millis now);

  // With a `job`, what it has spent on others is left out.
  Activity activity_of(const std::string& name, bool has_task, std::int64_t job = 0) const;
  // Whether it has measured its link within the last hour.
  bool knows_link(const std::string& name, Millis now) const;

  // Whether it has lately said that it rests.
  bool rests(const WorkerRecord& worker, Millis now) const;

  // In the order of their names. `at_work` sets the state and the reason of one that is here.
  std::vector<GridWorker> list(
      Millis now, const std::function<void(const WorkerRecord&, GridWorker&)>& at_work) const;

 private:
  struct Entry {
    Machine machine;
    double speed = 0;
    std::optional<Absence> absence;
    Millis absent = 0;  // when it last said so
    Millis changed = 0;
    Activity activity;
    std::int64_t spent_on = 0;  // the job
    Millis told_link = 0;
  };

  Entry& entry_of(const std::string& name, Millis now);

  const State& state_;
  const Membership& membership_;
  std::map<std::string, Entry> entries_;
};

}  // namespace frag::rounds
