// SPDX-License-Identifier: Apache-2.0
//
// An angle with integer sine and cosine, so that everything computed from it is exact.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace frag {

// 1.0 in the fixed-point format of sines and cosines: 2^30.
inline constexpr std::int64_t kOne = std::int64_t{1} << 30;

// A counter-clockwise rotation as seen on a screen. dataset.json stores the integers so that they
// are never recomputed: the last bit of libm's sine differs between machines.
struct Angle {
  std::int32_t millidegrees = 0;  // in [0, 360000)
  std::int32_t cosine = static_cast<std::int32_t>(kOne);
  std::int32_t sine = 0;

  double degrees() const { return millidegrees / 1000.0; }
  bool operator==(const Angle&) const = default;
};

// Rounds 2^30 cos and 2^30 sin to the nearest integer; multiples of 90 degrees are exact. Any
// integer is reduced into range.
Angle make_angle(std::int64_t millidegrees);

// "0:355:5" (first:last:step, last included if a step lands on it), "0,45,90.5" or "30", in degrees
// with at most three decimals; duplicates modulo 360 are an error. Errc::usage quotes the text.
std::vector<std::int32_t> parse_angles(std::string_view text);

// 22500 -> "22.5", for angles in [0, 360000).
std::string format_degrees(std::int32_t millidegrees);

}  // namespace frag
