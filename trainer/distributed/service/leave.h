// SPDX-License-Identifier: Apache-2.0
//
// When and how much the owner of a desktop lets a worker compute.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace frag::trainer {

// The times of the week at which a worker may compute (--hours).
class Hours {
 public:
  // Includes all times.
  Hours() = default;
  // Parses time spans and whole days, as in "18:00-07:30,sat,sun". Errc::usage if malformed.
  explicit Hours(const std::string& text);

  // Whether the given time lies within these hours. `weekday` is 0 for Sunday.
  bool include(int weekday, int minute_of_day) const;
  // Whether the current local time lies within these hours.
  bool include_now() const;

 private:
  struct Span {
    int from = 0, until = 0;  // minutes of the day; it passes midnight if until < from
  };
  std::vector<Span> spans_;
  std::vector<int> days_;
};

// Whether the machine is off mains power and drains its battery. Those of mice etc. do not count.
bool runs_on_battery(const std::filesystem::path& supplies = "/sys/class/power_supply");

// The total time that the machine has spent suspended since it booted, to within a second.
std::chrono::seconds time_asleep();

// Bytes of memory that only this process uses; 0 if the system does not say.
std::uint64_t own_memory();

// Gives this process idle priority for processors and disks; Errc::io if refused. For processors,
// that counts only among the programs of its own terminal or service (see courtesy.h).
void yield_to_others();

}  // namespace frag::trainer
