// SPDX-License-Identifier: Apache-2.0
//
// Pauses a worker while other programs need the processors. One thread at a time.
//
// Idle priority is not enough for that. Linux first divides the time between terminals and between
// services, and ranks threads only within each. So the worker measures what other programs use.
#pragma once

#include <chrono>
#include <functional>
#include <string_view>
#include <vector>

namespace frag::trainer {

// Wall-clock and CPU times in seconds, each counted from an arbitrary fixed start.
struct ProcessorTimes {
  double wall = 0;
  double busy = 0;  // of all programs, summed over the processors that this process may use
  double own = 0;   // of this process
};

// The total CPU seconds (user, nice and system) of `processors` in `stat`, the text of /proc/stat.
double busy_seconds(std::string_view stat, const std::vector<int>& processors);

// The processor count, clocks and sleep function that Courtesy uses; tests replace them.
struct Surroundings {
  int processors = 1;
  std::function<ProcessorTimes()> times;
  std::function<bool(std::chrono::milliseconds)> sleep;  // true if a signal has come

  static Surroundings of_this_process();
};

class Courtesy {
 public:
  // `threads` is the number of threads that the worker computes with.
  explicit Courtesy(int threads, Surroundings surroundings = Surroundings::of_this_process());

  // Sleeps for 200 ms, and returns whether other programs left too few processors for the worker's
  // threads meanwhile. They may always use half a processor, or a quarter of all, as in BOINC.
  bool is_crowded();

  // Call it between steps. If the worker has been competing with other programs, sleeps until they
  // have finished. Returns false if they are still busy after `patience`.
  bool step_aside(std::chrono::seconds patience);

 private:
  const Surroundings surroundings_;
  const double allowed_;  // processors that others may use
  ProcessorTimes last_;
  double next_probe_ = 0;
};

}  // namespace frag::trainer
