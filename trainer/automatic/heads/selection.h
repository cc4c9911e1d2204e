// SPDX-License-Identifier: Apache-2.0
//
// Chooses depths, scales and heads by cross-validation over groups, and measures that choice on
// folds that it has not seen. Equal input and thread counts give equal bits.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "trainer/automatic/heads/candidate.h"

namespace frag::trainer {

struct HeadChoice {
  Candidate chosen, usual;
  std::size_t candidates = 1;
  bool tried_attention = false;
  bool tried_logistic = false;
  // Of the chosen members, fitted to all rows. Each takes the features of chosen.depths().
  std::vector<ViewHead> heads = {};
};

// Holds out each fold among `rows` in turn, or only some if they are many. It leaves the last depth
// and the usual scales only for a clear gain, because a choice from few items is noisy.
HeadChoice choose_heads(const LearningSet& set, const ItemRows& rows);

// [items, classes] each.
struct OuterFolds {
  std::vector<float> probabilities;
  std::vector<float> with_half;  // from heads that saw half of the groups of each class
};

// Calls choose_heads() without each fold, and applies the result to that fold. `done` follows each.
OuterFolds measure_choice(const LearningSet& set, const std::function<void()>& done);

}  // namespace frag::trainer
