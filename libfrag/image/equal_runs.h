// SPDX-License-Identifier: Apache-2.0
//
// Finds runs of equal numbers in a row of a map. Pure function.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <cstring>

namespace frag {

// The first index after `from` whose number differs from numbers[from], or `count`. Slides have
// billions of equal pixels, so it compares eight bytes at a time.
template <class Number>
std::int64_t end_of_equals(const Number* numbers, std::int64_t from, std::int64_t count) {
  static_assert(std::endian::native == std::endian::little);
  constexpr std::int64_t kAtOnce = sizeof(std::uint64_t) / sizeof(Number);
  std::array<Number, kAtOnce> equals{};
  equals.fill(numbers[from]);
  std::int64_t end = from + 1;
  for (std::uint64_t next = 0; end + kAtOnce <= count; end += kAtOnce) {
    std::memcpy(&next, numbers + end, sizeof next);
    if (const std::uint64_t other = next ^ std::bit_cast<std::uint64_t>(equals))
      return end + std::countr_zero(other) * kAtOnce / 64;
  }
  while (end < count && numbers[end] == numbers[from]) ++end;
  return end;
}

}  // namespace frag
