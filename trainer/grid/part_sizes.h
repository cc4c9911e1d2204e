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

// A part is long enough that its requests cost little, and short enough that the others do not
// wait long for the last one.
inline constexpr double kSecondsOfPart = 6;
inline constexpr std::size_t kMostParts = 2000;

// Where each part ends in a list of things that take these times. Each worker gets several parts,
// unless that would make more than `most`.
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
