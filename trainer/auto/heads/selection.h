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
  no_mistakes,      // cheaper views make no mistake
  class_is_seen,    // no two classes are near chance, so no small region decides alone
  no_gain_on_part,  // it gained nothing in a trial on a part of the items
  for_tuning        // its time goes to fine-tuning (LearningSet::spares_views)
};

struct HeadChoice {
  Comparison compared;
  std::size_t first_scale = 0;  // the first given scale, or a smaller one in its place
  std::size_t part = 0;         // the items of the quick trials of scales; 0: there were none
  std::vector<std::pair<std::size_t, Spared>> spared = {};  // the skipped scales, and why
  // The heads of `compared.chosen`, fitted to all rows. Each takes the features of its depths().
  std::vector<ViewHead> heads = {};
};

// The cross-validated error rate of the cheapest scale on `rows`; absent if none can be held out.
std::optional<double> error_of_first_view(LearningSet& set, const ItemRows& rows);

// Chooses scales, depths and heads for `rows`, computing features as needed, and fits the heads.
// Neither the labels of other rows nor features that were computed before change the result.
HeadChoice choose_heads(LearningSet& set, const ItemRows& rows);

// The held-out probabilities of a nested cross-validation, each [items, classes].
struct OuterFolds {
  std::vector<float> probabilities;
  std::vector<float> with_half;  // from heads that saw half of the groups of each class
};

// Nested cross-validation: predicts each fold by choose_heads() on the others, then calls `done`.
OuterFolds measure_choice(LearningSet& set, const std::function<void()>& done);

// Held-out probabilities, [items, classes]: refits the heads of `chosen` without each of `folds`.
std::vector<float> measure_heads(const LearningSet& set, const Candidate& chosen,
                                 const std::vector<std::uint32_t>& folds,
                                 const std::function<void()>& done);

}  // namespace frag::trainer
