// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/heads/chooser.h"

#include <algorithm>
#include <array>
#include <functional>
#include <set>
#include <utility>

#include "trainer/auto/plan/rules.h"
#include "trainer/model/heads/fitting.h"

namespace frag::trainer {
namespace {

constexpr double kDefaultPenalty = 0.1;
constexpr float kUsualFactor = 5;             // of ridge scores, if no item can be held out
constexpr std::uint32_t kAttentionFolds = 4;  // it takes much longer than ridge regression
constexpr std::size_t kEnoughTestedGroups = 300, kMostTestedItems = 2000;  // of many items
constexpr std::uint32_t kDepthFolds = 5;

// About `most`, at equal distances within each class, and at least one of each.
ItemRows some_of_each_class(const Labels& labels, const ItemRows& rows, std::size_t most) {
  std::vector<std::size_t> met(labels.classes);
  return rows_where(rows, [&](std::uint32_t row) {
    return met[labels.of_items[row]]++ * most % rows.size() < most;
  });
}

// Those whose class is also in another fold, if such classes are at least two. Of many rows, only
// some from the first folds, until these have all such classes and enough groups.
ItemRows tested_rows(const LearningSet& set, const ItemRows& rows) {
  std::map<std::uint32_t, std::set<std::uint32_t>> folds;  // by class
  for (const std::uint32_t row : rows) folds[set.labels.of_items[row]].insert(set.folds[row]);
  std::erase_if(folds, [](const auto& of_class) { return of_class.second.size() < 2; });
  if (folds.size() < 2) return {};
  ItemRows tested =
      rows_where(rows, [&](std::uint32_t row) { return folds.contains(set.labels.of_items[row]); });
  if (rows.size() < kManyItems) return tested;
  std::map<std::uint32_t, std::set<std::uint32_t>> groups;  // by fold
  for (const std::uint32_t row : tested) groups[set.folds[row]].insert(set.groups[row]);
  std::uint32_t last = 0;
  for (std::size_t count = 0; const auto& [fold, some] : groups) {
    if (count < kEnoughTestedGroups) last = fold;
    count += some.size();
  }
  for (const auto& [label, some] : folds) last = std::max(last, *some.begin());
  tested = rows_where(tested, [&](std::uint32_t row) { return set.folds[row] <= last; });
  return some_of_each_class(set.labels, tested, kMostTestedItems);
}

std::size_t groups_among(const LearningSet& set, const ItemRows& rows) {
  std::set<std::uint32_t> groups;
  for (const std::uint32_t row : rows) groups.insert(set.groups[row]);
  return groups.size();
}

}  // namespace

Chooser::Chooser(const LearningSet& set, ItemRows rows)
    : set_(set),
      rows_(std::move(rows)),
      tested_(tested_rows(set, rows_)),
      held_out_(set.labels, tested_),
      groups_(groups_among(set, tested_)) {}

// The held-out scores of each head that `fit` gives, with the folds joined to at most `most_folds`.
template <class Fit>
std::vector<std::vector<float>> Chooser::cross_validate(const Member& member,
                                                        std::uint32_t most_folds,
                                                        std::size_t most_rows,
                                                        const Fit& fit) const {
  std::map<std::uint32_t, std::uint32_t> part_of;  // by fold
  for (const std::uint32_t row : tested_) part_of[set_.folds[row]] = 0;
  for (std::uint32_t i = 0; auto& [fold, part] : part_of) part = i++ % most_folds;
  const std::size_t classes = set_.labels.classes;
  const Bags& bags = set_.scales[member.scale];
  const FeatureRange range = set_.features_of(member.depths);
  std::vector<std::vector<float>> scores;
  for (std::uint32_t part = 0; part < std::min<std::size_t>(most_folds, part_of.size()); ++part) {
    const auto is_held = [&](std::uint32_t row) {
      const auto found = part_of.find(set_.folds[row]);
      return found != part_of.end() && found->second == part;
    };
    const std::vector<ViewHead> heads =
        fit(some_of_each_class(set_.labels, rows_where(rows_, std::not_fn(is_held)), most_rows));
    scores.resize(heads.size(), std::vector<float>(tested_.size() * classes));
    for (std::size_t i = 0; i < tested_.size(); ++i) {
      for (std::size_t h = 0; h < heads.size() && is_held(tested_[i]); ++h)
        std::ranges::copy(pooled_logits(std::array{outputs_of(heads[h], bags, range, tested_[i])}),
                          &scores[h][i * classes]);
    }
  }
  return scores;
}

Chooser::Tried Chooser::calibrated(Member member, std::vector<float> scores) const {
  if (member.kind != HeadKind::logistic && !set_.labels.natural) {
    member.shifts = held_out_.shifts(scores);
    for (std::size_t i = 0; i < scores.size(); ++i)
      scores[i] += member.shifts[i % member.shifts.size()];
  }
  const HeldOut::Scaling scaling = held_out_.scaling(scores);
  member.factor = scaling.factor;
  for (float& score : scores) score *= scaling.factor;
  return {std::move(member), std::move(scores), scaling.loss};
}

Chooser::Tried Chooser::try_member(const Member& member, std::uint32_t most_folds,
                                   std::size_t most_rows) const {
  const auto fit = [&](const ItemRows& rows) {
    return std::vector{fit_member(set_, member, rows)};
  };
  return calibrated(member, cross_validate(member, most_folds, most_rows, fit)[0]);
}

// Its time grows with the cube of the items, so it learns from fewer than the other heads.
const Chooser::Tried& Chooser::quick_ridge(const Member& member) {
  const auto [place, is_new] = quick_.try_emplace({member.scale, member.depths, member.rotated});
  if (is_new) place->second = try_member(member, kDepthFolds, kManyItems);
  return place->second;
}

const Chooser::Tried& Chooser::best_linear(Member member) {
  const auto [place, is_new] = linear_.try_emplace({member.scale, member.depths, member.rotated});
  if (!is_new) return place->second;
  const auto& penalties =
      member.depths.end - member.depths.first > 1 ? kPenaltiesOfDepths : kPenalties;
  const auto fit = [&](const ItemRows& rows) {
    const Examples examples = examples_of(set_, member, rows);
    std::vector<ViewHead> heads;
    for (LinearHead& head : fit_ridge(examples, penalties)) heads.push_back({std::move(head)});
    return heads;
  };
  const auto scores = cross_validate(member, UINT32_MAX, kMostComparedItems, fit);
  std::vector<Tried> all;
  for (std::size_t i = 0; i < penalties.size(); ++i) {
    member.penalty = penalties[i];
    all.push_back(calibrated(member, scores[i]));
  }
  member.kind = HeadKind::logistic;
  if (tries_logistic()) all.push_back(try_member(member, UINT32_MAX, kMostComparedItems));
  return place->second = *std::ranges::min_element(all, {}, &Tried::loss);
}

// On the last depth alone, because it inverts the covariance of the features.
const Chooser::Tried& Chooser::attention() {
  const Member member{*set_.attended, HeadKind::attention, {set_.depths() - 1, set_.depths()}};
  if (!attention_) attention_ = try_member(member, kAttentionFolds, kMostComparedItems);
  return *attention_;
}

// By ridge regression on the usual scales together. With a shortcut, the first of them often
// answers alone, so its own loss counts as much.
DepthRange Chooser::choose_depths(const std::vector<Member>& members) {
  const auto is_given = [&](const Member& one) {
    return set_.roles[one.scale] == ScaleRole::given;
  };
  const bool may_cut_short =
      set_.may_cut_short && std::none_of(members.begin() + 1, members.end(), is_given);
  const auto loss_of = [&](DepthRange depths) {
    Heads heads;
    for (Member member : members) {
      member.depths = depths;
      if (is_usual(member)) heads.push_back(&quick_ridge(member));
    }
    const double together = summed_loss(joined(heads));
    return may_cut_short ? (together + summed_loss(joined({heads.front()}))) / 2 : together;
  };
  // The last depth describes objects, and changes least with the magnification.
  const DepthRange all{0, set_.depths()}, last{all.end - 1, all.end};
  if (!set_.chooses_depths || all == last) return all;
  const double to_beat = groups_ > 0 ? loss_of(last) - kGainToAdd : 0;
  return to_beat > 0 && loss_of(all) < to_beat ? all : last;
}

std::vector<float> Chooser::summed_logits(const Heads& heads) {
  std::vector<float> sums(heads.front()->logits.size());
  for (const Tried* head : heads)
    std::ranges::transform(sums, head->logits, sums.begin(), std::plus());
  return sums;
}

Candidate Chooser::joined(const Heads& heads) const {
  Candidate all;
  for (const Tried* head : heads) all.members.push_back(head->member);
  const HeldOut::Scaling scaling = held_out_.scaling(summed_logits(heads));
  for (Member& member : all.members)
    member.factor *= scaling.factor * static_cast<float>(heads.size());
  std::ranges::sort(all.members, {}, &Member::scale);
  all.loss = scaling.loss;
  return all;
}

// If the held-out answers lose no more than a scale that is dropped. What the user has asked for,
// and attention, are never skipped.
std::optional<Shortcut> Chooser::shortcut_for(const Candidate& candidate,
                                              const Heads& heads) const {
  const Member& first = candidate.members.front();
  const auto is_needed = [&](const Member& member) {
    return member.kind == HeadKind::attention || set_.roles[member.scale] == ScaleRole::given;
  };
  const auto is_whole =
      set_.roles[first.scale] == ScaleRole::given || set_.roles[first.scale] == ScaleRole::smaller;
  if (!set_.may_cut_short || heads.size() < 2 || !is_whole || first.kind == HeadKind::attention ||
      std::any_of(candidate.members.begin() + 1, candidate.members.end(), is_needed))
    return std::nullopt;
  const Tried& alone =
      **std::ranges::min_element(heads, {}, [](const Tried* head) { return head->member.scale; });
  const float in_mean = first.factor / alone.member.factor;
  const std::vector<float> sums = summed_logits(heads);
  const std::size_t classes = set_.labels.classes;
  std::vector<float> logits;
  for (auto row = alone.logits.begin(); row != alone.logits.end(); row += std::ptrdiff_t(classes)) {
    const ViewOutputs own{{row, row + std::ptrdiff_t(classes)}, {0}};
    const bool is_sure = takes_shortcut(own, Shortcut{1, kShortcutProbability});
    for (const float logit : own.logits)
      logits.push_back(is_sure ? logit
                               : sums[logits.size()] * in_mean / static_cast<float>(heads.size()));
  }
  if (held_out_.loss(logits) * static_cast<double>(groups_) > summed_loss(candidate) + kGainToDrop)
    return std::nullopt;
  return Shortcut{1 / static_cast<double>(in_mean), kShortcutProbability};
}

std::vector<Member> Chooser::members_for(const ScaleList& scales) const {
  std::vector<Member> members;
  for (const std::size_t scale : scales) {
    if (set_.roles[scale] == ScaleRole::rotated) {
      members.front().rotated = true;
    } else {
      members.push_back({.scale = scale, .penalty = kDefaultPenalty});
    }
  }
  return members;
}

bool Chooser::is_usual(const Member& member) const {
  const ScaleRole role = set_.roles[member.scale];
  return role != ScaleRole::extra && role != ScaleRole::search;
}

// The scores of ridge regression grow with the frequency of a class, not with its logarithm.
bool Chooser::tries_logistic() const {
  return rows_.size() >= kManyItems || set_.labels.natural;
}

bool Chooser::may_attend(const ScaleList& scales) const {
  std::map<std::uint32_t, std::size_t> counts;
  for (const std::uint32_t row : rows_) ++counts[set_.labels.of_items[row]];
  return set_.attended && std::ranges::contains(scales, *set_.attended) &&
         std::ranges::all_of(counts,
                             [](const auto& count) { return count.second >= kItemsForAttention; });
}

double Chooser::summed_loss(const Candidate& candidate) const {
  return *candidate.loss * static_cast<double>(groups_);
}

Comparison Chooser::choose(const ScaleList& scales) {
  std::vector<Member> members = members_for(scales);
  const DepthRange depths = choose_depths(members);
  for (Member& member : members) member.depths = depths;
  if (groups_ == 0) {
    std::erase_if(members, [&](const Member& member) { return !is_usual(member); });
    for (Member& member : members) member.factor = kUsualFactor;
    return {.chosen = {members}, .usual = {members}};
  }

  Heads tried, usual;
  for (const Member& member : members) {
    tried.push_back(&best_linear(member));
    if (is_usual(member)) usual.push_back(tried.back());
  }
  Comparison result{.chosen = joined(usual), .usual = {}, .tried_logistic = tries_logistic()};
  result.usual = result.chosen;
  double least = summed_loss(result.usual);
  // No candidate can gain more than the whole loss.
  result.tried_attention = may_attend(scales) && least > kGainToAdd;
  if (result.tried_attention) tried.push_back(&attention());

  Heads best = usual;
  for (std::uint32_t bits = 1; bits < 1U << tried.size(); ++bits) {
    Heads taken;
    for (std::size_t i = 0; i < tried.size(); ++i) {
      if ((bits >> i & 1U) != 0) taken.push_back(tried[i]);
    }
    Candidate other = joined(taken);
    const ScaleList seen = other.scales();
    if (taken == usual || std::ranges::adjacent_find(seen) != seen.end()) continue;
    ++result.candidates;
    const bool adds = std::ranges::any_of(
        taken, [&](const Tried* head) { return !std::ranges::contains(usual, head); });
    const double cost = summed_loss(other) + (adds ? kGainToAdd : kGainToDrop);
    if (cost >= least) continue;
    least = cost;
    result.chosen = std::move(other);
    best = taken;
  }
  result.chosen.shortcut = shortcut_for(result.chosen, best);
  const std::vector<float> logits = summed_logits(best);
  result.mistakes = held_out_.mistakes(logits);
  for (const Tried* head : best)
    result.accuracies[head->member.scale] = held_out_.balanced_accuracy(head->logits);
  result.hardest_pair = held_out_.hardest_pair(logits, held_out_.scaling(logits).factor);
  return result;
}

}  // namespace frag::trainer
