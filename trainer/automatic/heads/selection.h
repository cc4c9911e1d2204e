// SPDX-License-Identifier: Apache-2.0
//
// Chooses scales and heads by cross-validation over groups, and measures that choice on folds that
// it has not seen. Equal input and thread counts give equal bits.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "trainer/heads/bags.h"
#include "trainer/heads/view_head.h"

namespace frag::trainer {

struct LearningSet {
  std::vector<Bags> scales;
  Labels labels;
  std::vector<std::uint32_t> groups, folds;  // per item
  std::size_t usual_scales = 1;              // these first ones are taken unless others do better
  std::optional<std::size_t> attended = {};  // the scale on which attention is tried
};

// A head on one scale. Its logits are factor * (its scores + shifts).
struct Member {
  std::size_t scale = 0;
  std::optional<double> penalty = {};  // of ridge regression; absent: attention
  float factor = 1;
  std::vector<float> shifts = {};  // per class; empty: none
};

// Members of different scales, in their order. An item's logits are the mean of theirs.
struct Candidate {
  std::vector<Member> members;
  std::optional<double> loss = {};  // held-out cross entropy; absent if no item can be held out
};

struct HeadChoice {
  Candidate chosen, usual;
  std::size_t candidates = 1;
  bool tried_attention = false;
  std::vector<ViewHead> heads = {};  // of the chosen members, fitted to all rows
};

// Holds out each fold among `rows` in turn. It leaves the usual scales only for a clear gain,
// because a choice from few items is noisy.
HeadChoice choose_heads(const LearningSet& set, const ItemRows& rows);

// [items, classes] each.
struct OuterFolds {
  std::vector<float> probabilities;
  std::vector<float> with_half;  // from heads that saw half of the groups of each class
};

// Calls choose_heads() without each fold, and applies the result to that fold. `done` follows each.
OuterFolds measure_choice(const LearningSet& set, const std::function<void()>& done);

}  // namespace frag::trainer
