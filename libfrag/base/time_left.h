// SPDX-License-Identifier: Apache-2.0
//
// Estimates the time that a run of several phases still needs. It has no clock: times are seconds
// since the run began. One thread at a time.
//
// A plan gives the seconds of each phase on a reference machine. A phase that has run for a while
// is judged by its own rate, and the others by the pace of the planned work so far.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace frag {

// Of a phase by itself; absent at first, because the first items include the start-up cost.
std::optional<double> seconds_left_by_rate(double share, double elapsed);

// "40 s" or "9 min": an estimate has no more than two significant digits.
std::string rough_seconds(double seconds);

class TimeLeft {
 public:
  using Phase = const void*;  // any address that tells the running phases apart

  // Phases are expected in the order of their first call; a later one changes the seconds.
  void expect(const std::string& name, double seconds);

  // Takes `seconds`, or all, from what is expected under that name. If that name is expected at
  // all, those before it will not come any more. Phases may run within each other.
  void begin(Phase phase, const std::string& name, std::optional<double> seconds, double now);
  void advance(Phase phase, double share);
  void end(Phase phase, double now);

  // Whether enough of the plan has run to tell how fast this machine is.
  bool knows_pace(double now) const;
  // Absent until a phase is expected.
  std::optional<double> seconds(double now) const;
  // Of the work, so that a wrong pace does not change it. It never falls, and stays below 1.
  std::optional<double> fraction(double now);

 private:
  struct Running {
    double planned = 0, began = 0, share = 0;
  };

  // The seconds of the plan that are done, and those that they took.
  std::pair<double, double> planned_and_taken(double now) const;
  double pace(double now) const;

  std::vector<std::pair<std::string, double>> expected_;
  std::map<Phase, Running> running_;
  double planned_ = 0, taken_ = 0;  // by the planned phases that have ended
  double unplanned_ = 0;            // what the others have taken, in seconds of the plan
  double fraction_ = 0;
};

}  // namespace frag
