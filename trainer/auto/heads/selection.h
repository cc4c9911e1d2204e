// SPDX-License-Identifier: Apache-2.0
//
// Decides which views are worth computing, chooses heads for them, and measures all of that on
// folds that it has not seen. Equal input and thread counts give equal bits.
#pragma once

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "trainer/auto/heads/chooser.h"
#include "trainer/auto/plan/budget.h"

namespace frag::trainer {

// Why a scale was not computed for all items.
enum class Spared {
  untested,         // no item can be held out
  no_mistakes,      // cheaper views make none
  class_is_seen,    // no two classes are near chance, so no small region decides alone
  no_gain_on_part,  // it was tried on a part of the items
  for_tuning        // LearningSet::spares_views
};

struct HeadChoice {
  Comparison compared;
  std::size_t first_scale = 0;  // the first given one, or a smaller one in its place
  std::size_t part = 0;         // its number of items; 0: none was taken
  std::vector<std::pair<std::size_t, Spared>> spared = {};  // by scale
  // Of the chosen members, fitted to all rows. Each takes the features of their depths().
  std::vector<ViewHead> heads = {};
};

// The share of held-out mistakes with the cheapest scale alone, in a trial among `rows`. Absent if
// no item can be held out.
std::optional<double> error_of_first_view(LearningSet& set, const ItemRows& rows);

// It reads only the labels of `rows`, and what was computed before does not change its result.
HeadChoice choose_heads(LearningSet& set, const ItemRows& rows);

// [items, classes] each.
struct OuterFolds {
  std::vector<float> probabilities;
  std::vector<float> with_half;  // from heads that saw half of the groups of each class
};

// Calls choose_heads() without each fold, and applies the result to that fold. `done` follows each.
OuterFolds measure_choice(LearningSet& set, const std::function<void()>& done);

// [items, classes], from the heads of `chosen`, fitted without each of `folds`.
std::vector<float> measure_heads(const LearningSet& set, const Candidate& chosen,
                                 const std::vector<std::uint32_t>& folds,
                                 const std::function<void()>& done);

}  // namespace frag::trainer
