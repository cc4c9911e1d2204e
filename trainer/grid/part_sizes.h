// SPDX-License-Identifier: Apache-2.0
//
// How work is divided into the parts of a job. Pure functions.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <span>
#include <vector>

namespace frag::trainer {

// The target duration of a part: long enough that its requests cost little, and short enough that
// the other workers do not wait long for the last part.
inline constexpr double kSecondsOfPart = 6;
inline constexpr std::size_t kMostParts = 2000;

// Splits a list of items that take these `seconds` into parts, and returns each part's end index
// (exclusive). Each worker gets several parts, unless that would make more than `most`.
inline std::vector<std::size_t> ends_of_parts(std::span<const double> seconds, std::int64_t workers,
                                              std::size_t most = kMostParts) {
  constexpr double kPartsOfWorker = 4;
  double all = 0;
  for (const double one : seconds) all += one;
  const double parts =
      std::min(static_cast<double>(std::clamp<std::size_t>(most, 1, kMostParts)),
               std::max(kPartsOfWorker * static_cast<double>(workers), all / kSecondsOfPart));
  std::vector<std::size_t> ends;
  double sum = 0;
  for (std::size_t i = 0; i < seconds.size(); ++i) {
    sum += seconds[i];
    if (sum < all / parts && i + 1 < seconds.size()) continue;
    ends.push_back(i + 1);
    sum = 0;
  }
  return ends;
}

}  // namespace frag::trainer
