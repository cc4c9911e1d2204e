// SPDX-License-Identifier: Apache-2.0
//
// Chooses depths and heads for some scales, by cross-validation over groups. Equal input and thread
// counts give equal bits.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <vector>

#include "trainer/auto/heads/candidate.h"
#include "trainer/auto/heads/held_out.h"

namespace frag::trainer {

struct Comparison {
  Candidate chosen, usual;
  std::size_t mistakes = 0;  // of `chosen`, among the held-out items
  double hardest_pair = 0;   // HeldOut::hardest_pair() of `chosen`
  std::size_t candidates = 1;
  bool tried_attention = false;
  bool tried_logistic = false;
  std::map<std::size_t, double> accuracies{};  // balanced, of each chosen member alone, by scale
};

class Chooser {
 public:
  // Cross-validates on `rows` alone, holding out each fold in turn. `set` must outlive the chooser.
  Chooser(const LearningSet& set, ItemRows rows);

  const ItemRows& rows() const { return rows_; }
  // The number of held-out groups. If it is 0, choose() returns the default heads without a loss.
  std::size_t tested_groups() const { return groups_; }
  std::size_t tested_items() const { return tested_.size(); }

  // Chooses depths and heads among `scales`, whose features must be computed for all rows. It
  // departs from the last depth and the default scales only for a clear gain, since a choice from
  // few items is noisy. Fits are cached. A rotated scale only adds examples to the first scale.
  Comparison choose(const ScaleList& scales);

 private:
  struct Tried {
    Member member;
    std::vector<float> logits;  // [tested, classes]
    double loss = 0;
  };
  using Heads = std::vector<const Tried*>;
  using TriedAt = std::map<std::tuple<std::size_t, DepthRange, bool>, Tried>;  // keys from Member

  template <class Fit>
  std::vector<std::vector<float>> cross_validate(const Member& member, std::uint32_t most_folds,
                                                 std::size_t most_rows, const Fit& fit) const;
  Tried calibrated(Member member, std::vector<float> scores) const;
  Tried try_member(const Member& member, std::uint32_t most_folds, std::size_t most_rows) const;

  const Tried& quick_ridge(const Member& member);
  const Tried& best_linear(Member member);
  const Tried& attention();
  DepthRange choose_depths(const std::vector<Member>& members);
  static std::vector<float> summed_logits(const Heads& heads);
  Candidate joined(const Heads& heads) const;
  std::optional<Shortcut> shortcut_for(const Candidate& candidate, const Heads& heads) const;

  std::vector<Member> members_for(const ScaleList& scales) const;
  bool is_usual(const Member& member) const;
  bool tries_logistic() const;
  bool may_attend(const ScaleList& scales) const;
  double summed_loss(const Candidate& candidate) const;

  const LearningSet& set_;
  const ItemRows rows_, tested_;
  const HeldOut held_out_;
  const std::size_t groups_;
  TriedAt quick_, linear_;
  std::optional<Tried> attention_;
};

}  // namespace frag::trainer
