// SPDX-License-Identifier: Apache-2.0
//
// Dates for reports. Thread-safe.
#pragma once

#include <array>
#include <ctime>
#include <string>

namespace frag {

// Formats `time` as a date in the local time zone, as in 2026-03-01.
inline std::string day_of(std::time_t time) {
  struct tm day {};
  ::localtime_r(&time, &day);
  std::array<char, 16> text{};
  std::strftime(text.data(), text.size(), "%Y-%m-%d", &day);
  return text.data();
}

// Formats `time` as a date and time in UTC, as in 2026-03-01T14:05:09Z.
inline std::string utc_text(std::time_t time) {
  struct tm parts {};
  ::gmtime_r(&time, &parts);
  std::array<char, 32> text{};
  std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%SZ", &parts);
  return text.data();
}

}  // namespace frag
