// SPDX-License-Identifier: Apache-2.0
//
// Lets a worker step aside while other programs need the processors.
//
// Idle priority is not enough for that. Linux first divides the time between terminals and between
// services, and ranks threads only within each. So the worker looks at what the others use.
//
// One thread at a time.
#pragma once

#include <chrono>
#include <functional>
#include <string_view>
#include <vector>

namespace frag::trainer {

// Seconds since some fixed time.
struct ProcessorTimes {
  double wall = 0;
  double busy = 0;  // of all programs, summed over the processors that this process may use
  double own = 0;   // of this process
};

// The busy seconds of these processors in the text of /proc/stat.
double busy_seconds(std::string_view stat, const std::vector<int>& processors);

// What Courtesy observes and does; tests replace it.
struct Surroundings {
  int processors = 1;
  std::function<ProcessorTimes()> times;
  std::function<bool(std::chrono::milliseconds)> sleep;  // true if a signal has come

  static Surroundings of_this_process();
};

class Courtesy {
 public:
  // The worker computes with that many threads.
  explicit Courtesy(int threads, Surroundings surroundings = Surroundings::of_this_process());

  // Sleeps for a moment, and says whether other programs have left too few processors for the
  // worker's threads. They may use half a processor, or a quarter of all, as in BOINC.
  bool is_crowded();

  // Call it between steps. If the worker has been competing with others, it sleeps until they have
  // finished. Returns false if they have not within `patience`.
  bool step_aside(std::chrono::seconds patience);

 private:
  const Surroundings surroundings_;
  const double allowed_;  // processors that others may use
  ProcessorTimes last_;
  double next_probe_ = 0;
};

}  // namespace frag::trainer
