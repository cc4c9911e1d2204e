// SPDX-License-Identifier: Apache-2.0
//
// Dates for reports. Thread-safe.
#pragma once

#include <array>
#include <ctime>
#include <string>

namespace frag {

// The local date, as in 2026-03-01.
inline std::string day_of(std::time_t time) {
  struct tm day {};
  ::localtime_r(&time, &day);
  std::array<char, 16> text{};
  std::strftime(text.data(), text.size(), "%Y-%m-%d", &day);
  return text.data();
}

}  // namespace frag
