// SPDX-License-Identifier: Apache-2.0
//
// Combines fragments' predictions into one per source. Pure functions.
#pragma once

#include <cstdint>
#include <vector>

#include "trainer/evaluation/metrics/probabilities.h"

namespace frag::trainer {

// The fragments that something is measured on, by index: all vectors have the same length, not 0.
// Sources and groups are arbitrary numbers; a source lies within one group.
struct MeasuredSet {
  std::size_t classes = 0;
  std::vector<std::uint32_t> truth;  // below `classes`
  std::vector<std::uint32_t> sources;
  std::vector<std::uint32_t> groups;
};

// One entry per source, in the order of their numbers.
struct SourceVotes {
  std::vector<std::uint32_t> truth;      // class of most fragments; the lowest among equals
  std::vector<std::uint32_t> predicted;  // class with the largest sum of probabilities; likewise
  std::vector<std::uint32_t> groups;
  std::size_t of_several_classes = 0;  // sources with fragments of several classes
};

// `probabilities` has one row per fragment; with one_hot() rows this is a majority vote. Throws
// Errc::internal if lengths differ.
SourceVotes vote(const MeasuredSet& set, const Probabilities& probabilities);

}  // namespace frag::trainer
