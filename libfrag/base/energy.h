// SPDX-License-Identifier: Apache-2.0
//
// The energy that a machine's processors and memory use, as Linux's powercap interface counts it.
// That includes the work of all other programs.
//
// One thread at a time.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace frag {

// Counters start again at 0 within minutes, so a thread of the meter reads them every few seconds.
class EnergyMeter {
 public:
  // Both are for tests. `clock` returns seconds, on any thread.
  explicit EnergyMeter(const std::filesystem::path& folder = "/sys/class/powercap",
                       std::function<double()> clock = {});
  ~EnergyMeter();
  EnergyMeter(const EnergyMeter&) = delete;
  EnergyMeter& operator=(const EnergyMeter&) = delete;

  // Joules since the last call or the construction; nullopt if they cannot be measured. If a
  // counter could not be read for a while, or the process stood still for so long that one may have
  // started again twice, this call returns nullopt and tells that as an event.
  std::optional<double> take();

  // Why nothing can be measured, and the way out; empty if it can.
  const std::string& problem() const { return problem_; }

 private:
  class Counters;

  std::unique_ptr<Counters> counters_;  // null if there is a problem
  std::string problem_;
};

}  // namespace frag
