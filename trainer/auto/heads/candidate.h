// SPDX-License-Identifier: Apache-2.0
//
// The features and labels that heads learn from, and the combinations of heads that are tried.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "trainer/auto/plan/scale_role.h"
#include "trainer/model/heads/bags.h"
#include "trainer/model/heads/view_head.h"

namespace frag::trainer {

// A range of the encoder's depths (layers), as indices into LearningSet::depth_widths.
struct DepthRange {
  std::size_t first = 0, end = 1;

  auto operator<=>(const DepthRange&) const = default;
};

// Indices into LearningSet::scales, ascending.
using ScaleList = std::vector<std::size_t>;

struct LearningSet {
  std::vector<Bags> scales;
  std::vector<ScaleRole> roles;  // per scale; at least one is ScaleRole::given
  Labels labels;
  std::vector<std::uint32_t> groups, folds;  // per item
  std::optional<std::size_t> attended = {};  // the scale on which attention is tried
  // The number of features from each depth of the encoder. Empty: there is only one depth.
  std::vector<std::size_t> depth_widths = {};
  bool chooses_depths = true;  // false: heads read all depths
  bool may_cut_short = false;  // a confident whole image may answer without the other scales
  bool spares_views = false;   // for tuning, compute only the cheapest scale and a search
  // Computes the features that the bags lack for the given scales and items. Empty: none lack.
  std::function<void(const ScaleList&, const ItemRows&, std::vector<Bags>&)> embed = {};

  std::size_t depths() const { return depth_widths.empty() ? 1 : depth_widths.size(); }
  FeatureRange features_of(DepthRange range) const;
  ScaleList scales_with(ScaleRole role) const;
  // Computes any missing features of `rows` at the scales `some`. Call it before reading those.
  void require(const ScaleList& some, const ItemRows& rows) {
    if (embed) embed(some, rows, scales);
  }
};

enum class HeadKind { ridge, logistic, attention };

// The settings of a head on one scale. Its logits are factor * (its scores + shifts).
struct Member {
  std::size_t scale = 0;
  HeadKind kind = HeadKind::ridge;
  DepthRange depths = {};
  double penalty = 0;  // of ridge regression
  float factor = 1;
  std::vector<float> shifts = {};  // per class; empty: none
  bool rotated = false;            // it also learns from the scale with ScaleRole::rotated
};

// A combination of heads, at most one per scale and in that order. An item gets their mean logits.
struct Candidate {
  std::vector<Member> members;
  std::optional<double> loss = {};  // held-out cross entropy; absent if no item can be held out
  std::optional<Shortcut> shortcut = {};

  // The smallest range of depths that covers what all members read.
  DepthRange depths() const;
  ScaleList scales() const;
};

// The training examples of `rows` for a linear head of `member`, with rotated ones if it asks.
Examples examples_of(const LearningSet& set, const Member& member, const ItemRows& rows);

// Fits the head of `member` to `rows`. The head takes the features of the member's depths.
ViewHead fit_member(const LearningSet& set, const Member& member, const ItemRows& rows);
// Fits a head for each member to `rows`. Every head takes the features of candidate.depths().
std::vector<ViewHead> fit_members(const LearningSet& set, const Candidate& candidate,
                                  const ItemRows& rows);

// Applies `head` to the features `range` of `item`: to each view with attention, else to the mean.
ViewOutputs outputs_of(const ViewHead& head, const Bags& bags, FeatureRange range,
                       std::uint32_t item);

}  // namespace frag::trainer
