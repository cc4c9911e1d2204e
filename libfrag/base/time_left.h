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

// Extrapolates the seconds left in a phase that has done `share` (0 to 1) in `elapsed` seconds.
// Returns nullopt at a share of 0 and in the first 2 s, which include the start-up cost.
std::optional<double> seconds_left_by_rate(double share, double elapsed);

// Formats an estimated duration with about two significant digits, as in "40 s" or "9 min".
std::string rough_seconds(double seconds);

class TimeLeft {
 public:
  using Phase = const void*;  // any address that tells the running phases apart

  // Plans `seconds` for the phase `name`, or changes its plan. Phases come in order of first call.
  void expect(const std::string& name, double seconds);

  // Starts a phase that uses `seconds` (default: all) of the time planned for `name`. If `name` is
  // in the plan, the phases planned before it are dropped. Phases may be nested.
  void begin(Phase phase, const std::string& name, std::optional<double> seconds, double now);
  void advance(Phase phase, double share);
  void end(Phase phase, double now);

  // Whether enough of the plan has run to tell how fast this machine is.
  bool knows_pace(double now) const;
  // Returns the estimated seconds until the whole run ends; nullopt before the first expect().
  std::optional<double> seconds(double now) const;
  // Returns the share of the work that is done, which a wrong pace does not change. It never falls,
  // and stays below 1. nullopt before the first expect().
  std::optional<double> fraction(double now);

 private:
  struct Running {
    double planned = 0, began = 0, share = 0;
  };

  // Returns the planned seconds of the work done so far, and the real seconds that it took.
  std::pair<double, double> planned_and_taken(double now) const;
  double pace(double now) const;

  std::vector<std::pair<std::string, double>> expected_;
  std::map<Phase, Running> running_;
  double planned_ = 0, taken_ = 0;  // planned and real seconds of the ended, planned phases
  double unplanned_ = 0;            // time of the ended, unplanned phases, in seconds of the plan
  double fraction_ = 0;
};

}  // namespace frag
