// SPDX-License-Identifier: Apache-2.0
//
// How far a measure may be from its value on other groups like these.
//
// Fragments of one group (a patient, a sample, a file) resemble each other, so their number says
// little about how certain a measure is. Whole groups are resampled with replacement, and the
// measure is computed each time: the percentile bootstrap of Efron (1979) over clusters. Pure
// functions, equal on every machine.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

namespace frag::trainer {

inline constexpr std::size_t kBootstrapRounds = 1000;
// The number of rounds below, and above, a 95 % interval.
inline constexpr std::size_t kBootstrapTail = kBootstrapRounds / 40;

struct Interval {
  double low = 0;
  double high = 0;
};

// Measures of the fragments at these indices, which may repeat; always the same number. No NaN.
using Statistics = std::function<std::vector<double>(std::span<const std::uint32_t> places)>;

// The interval of each measure: the kBootstrapTail-th smallest and largest of all rounds, counted
// from 0. `groups` holds the group of every fragment; empty result if there are fewer than 2
// groups.
//
// A round draws as many groups as there are, one after the other: the SplitMix64 sequence of `seed`
// continues through all rounds, and below(groups) selects from the group numbers in ascending
// order. Measures with one seed over the same groups therefore use the same resamples.
std::vector<Interval> bootstrap_intervals(std::span<const std::uint32_t> groups, std::uint64_t seed,
                                          const Statistics& statistics);

}  // namespace frag::trainer
