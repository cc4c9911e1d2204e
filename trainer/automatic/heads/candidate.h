// SPDX-License-Identifier: Apache-2.0
//
// What heads learn from, and the combinations of heads that are tried on it.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "trainer/heads/bags.h"
#include "trainer/heads/view_head.h"

namespace frag::trainer {

// Neighbouring entries of LearningSet::depth_widths.
struct DepthRange {
  std::size_t first = 0, end = 1;

  bool operator==(const DepthRange&) const = default;
};

struct LearningSet {
  std::vector<Bags> scales;
  Labels labels;
  std::vector<std::uint32_t> groups, folds;  // per item
  std::size_t usual_scales = 1;              // these first ones are taken unless others do better
  std::optional<std::size_t> attended = {};  // the scale on which attention is tried
  // The number of features from each depth of the encoder. Empty: they are one.
  std::vector<std::size_t> depth_widths = {};
  bool chooses_depths = true;  // otherwise all are taken

  std::size_t depths() const { return depth_widths.empty() ? 1 : depth_widths.size(); }
  FeatureRange features_of(DepthRange range) const;
};

enum class HeadKind { ridge, logistic, attention };

// A head on one scale. Its logits are factor * (its scores + shifts).
struct Member {
  std::size_t scale = 0;
  HeadKind kind = HeadKind::ridge;
  DepthRange depths = {};
  double penalty = 0;  // of ridge regression
  float factor = 1;
  std::vector<float> shifts = {};  // per class; empty: none
};

// Members of different scales, in their order. An item's logits are the mean of theirs.
struct Candidate {
  std::vector<Member> members;
  std::optional<double> loss = {};  // held-out cross entropy; absent if no item can be held out

  // From the first depth that a member reads to the last.
  DepthRange depths() const;
};

// It takes the features of the member's depths.
ViewHead fit_member(const LearningSet& set, const Member& member, const ItemRows& rows);
// Each takes the features of candidate.depths().
std::vector<ViewHead> fit_members(const LearningSet& set, const Candidate& candidate,
                                  const ItemRows& rows);

// What a head for these features makes of an item.
ViewOutputs outputs_of(const ViewHead& head, const Bags& bags, FeatureRange range,
                       std::uint32_t item);

}  // namespace frag::trainer
