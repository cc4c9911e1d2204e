// SPDX-License-Identifier: Apache-2.0
//
// Finds the rules by which the images of a folder have files of labels. Names lead to a few pairs,
// their contents decide, and the rule must then hold across the folder. The time is linear in the
// number of files. Thread-safe.
#pragma once

#include <functional>
#include <string>
#include <vector>

namespace frag {

struct LabelledPair {
  std::string image, label;

  auto operator<=>(const LabelledPair&) const = default;
};

struct Pairing {
  std::string pattern;
  std::vector<LabelledPair> pairs;  // sorted; no two have the same label
};

using PairFits = std::function<bool(const LabelledPair&)>;

// Finds patterns that map `images` to `labels`, such that most checked pairs pass `fits`. Both
// lists are sorted and may overlap. No result's pairs are a subset of another's.
std::vector<Pairing> find_pairings(const std::vector<std::string>& images,
                                   const std::vector<std::string>& labels, const PairFits& fits);

}  // namespace frag
