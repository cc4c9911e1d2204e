// SPDX-License-Identifier: Apache-2.0
//
// Tells the progress of a phase, or of a whole run, as events. Any thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

namespace frag {

// Tells at most five events per second.
class Progress {
 public:
  // `what` names the phase, `unit` follows the numbers; total 0 means unknown. `seconds` is its
  // part of what expect_phase() has planned under that name; by default, it takes all of that.
  Progress(std::string what, std::uint64_t total, std::string unit,
           std::optional<double> seconds = {});
  ~Progress();
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  void add(std::uint64_t count);
  // That share of the next unit is done, as of a slide among images.
  void within(double share);
  // Sets the text at the end of the line.
  void say(std::string words);

 private:
  using Clock = std::chrono::steady_clock;

  void tell_if_due();

  const std::string what_;
  const std::uint64_t total_;
  const std::string unit_;
  const Clock::time_point start_;

  std::mutex mutex_;  // guards everything below
  std::string words_;
  std::uint64_t done_ = 0;
  double reached_ = 0;  // with that share
  Clock::time_point told_{};
};

// While it exists, all phases are told as one fraction, with the time that is left. That happens
// twice per second, also during work that counts nothing. A process has one at a time; any that is
// made meanwhile has no effect.
class WholeRun {
 public:
  WholeRun();
  ~WholeRun();
  WholeRun(const WholeRun&) = delete;
  WholeRun& operator=(const WholeRun&) = delete;

 private:
  const int exceptions_;
  std::jthread teller_;
};

// Announces the seconds that a Progress with this name will take on two cores, as
// TimeLeft::expect() does. Without a WholeRun, it has no effect.
void expect_phase(const std::string& name, double seconds);

}  // namespace frag
