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
  std::size_t mistakes = 0;  // of the chosen one, among the held-out items
  double hardest_pair = 0;   // the same, as in HeldOut
  std::size_t candidates = 1;
  bool tried_attention = false;
  bool tried_logistic = false;
  std::map<std::size_t, double>
      accuracies{};  // balanced, of each chosen member alone, by its scale
};

class Chooser {
 public:
  // It sees only `rows`, and holds out each of their folds in turn. `set` must outlive it.
  Chooser(const LearningSet& set, ItemRows rows);

  const ItemRows& rows() const { return rows_; }
  // 0 if no item can be held out; the choice is then the usual one, and has no loss.
  std::size_t tested_groups() const { return groups_; }
  std::size_t tested_items() const { return tested_.size(); }

  // The scales must have the bags of all rows. It leaves the last depth and the usual scales only
  // for a clear gain, because a choice from few items is noisy. No head is tried twice.
  // A scale with ScaleRole::rotated gets no head: the first scale learns from it.
  Comparison choose(const ScaleList& scales);

 private:
  struct Tried {
    Member member;
    std::vector<float> logits;  // [tested, classes]
    double loss = 0;
  };
  using Heads = std::vector<const Tried*>;
  using TriedAt = std::map<std::tuple<std::size_t, DepthRange, bool>, Tried>;  // as in Member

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
