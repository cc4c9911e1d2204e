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

// Times of the week.
class Hours {
 public:
  // Always.
  Hours() = default;
  // Spans and whole days with commas between them: "18:00-07:30,sat,sun". Errc::usage.
  explicit Hours(const std::string& text);

  // `weekday` is 0 for Sunday.
  bool include(int weekday, int minute_of_day) const;
  // In local time.
  bool include_now() const;

 private:
  struct Span {
    int from = 0, until = 0;  // minutes of the day; it passes midnight if until < from
  };
  std::vector<Span> spans_;
  std::vector<int> days_;
};

// Whether a battery of the machine itself, not of a mouse, is being drained without mains.
bool runs_on_battery(const std::filesystem::path& supplies = "/sys/class/power_supply");

// How long the machine has been suspended since it was started, to within a second.
std::chrono::seconds time_asleep();

// Bytes of memory that only this process uses; 0 if the system does not say.
std::uint64_t own_memory();

// From now on, this process gets processors and disks only if no other wants them. For processors,
// that holds only among the programs of its own terminal or service; see courtesy.h. Errc::io.
void yield_to_others();

}  // namespace frag::trainer
