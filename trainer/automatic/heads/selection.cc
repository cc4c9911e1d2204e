// SPDX-License-Identifier: Apache-2.0
#include "trainer/automatic/heads/selection.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <map>
#include <numeric>
#include <set>
#include <utility>

#include "trainer/automatic/heads/held_out.h"
#include "trainer/heads/fitting.h"
#include "trainer/network/network.h"

namespace frag::trainer {
namespace {

constexpr std::array kPenalties{0.1, 0.5, 3.0};
constexpr float kUsualFactor = 5;  // of ridge scores, if no item can be held out
// The gain in cross entropy, summed over groups, that justifies leaving out a usual scale, and
// adding another one, which also takes time in every prediction.
constexpr double kGainToDrop = 1, kGainToAdd = 3;
constexpr std::uint32_t kAttentionFolds = 4;   // it takes much longer than ridge regression
constexpr std::size_t kItemsForAttention = 5;  // per class
// From this many items on, logistic regression is tried, and not every fold is held out.
constexpr std::size_t kManyItems = 1000, kEnoughTestedGroups = 300;
constexpr std::uint32_t kDepthFolds = 5;

template <class Test>
ItemRows rows_where(const ItemRows& rows, const Test& test) {
  ItemRows some;
  std::ranges::copy_if(rows, std::back_inserter(some), test);
  return some;
}

// About kManyItems, at equal distances within each class, and at least one of each.
ItemRows some_of_each_class(const Labels& labels, const ItemRows& rows) {
  std::vector<std::size_t> met(labels.classes);
  return rows_where(rows, [&](std::uint32_t row) {
    return met[labels.of_items[row]]++ * kManyItems % rows.size() < kManyItems;
  });
}

// Those whose class is also in another fold, if such classes are at least two. Of many rows, only
// the first folds, until these have all such classes and enough groups.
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
  return rows_where(tested, [&](std::uint32_t row) { return set.folds[row] <= last; });
}

// The last depth comes first: it describes objects, and changes least with the magnification. Then
// all depths, and fewer and fewer, which saves the last blocks.
std::vector<DepthRange> depths_to_try(const LearningSet& set) {
  const std::size_t all = set.depths();
  if (!set.chooses_depths) return {{0, all}};
  std::vector<DepthRange> ranges{{all - 1, all}};
  for (std::size_t end = all; end > 1; --end) ranges.push_back({0, end});
  return ranges;
}

class Chooser {
 public:
  // `tested` is what tested_rows() gives.
  Chooser(const LearningSet& set, const ItemRows& rows, ItemRows tested)
      : set_(set), rows_(rows), tested_(std::move(tested)), held_out_(set.labels, tested_) {
    std::set<std::uint32_t> groups;
    for (const std::uint32_t row : tested_) groups.insert(set.groups[row]);
    groups_ = static_cast<double>(groups.size());
  }

  HeadChoice choose() {
    const DepthRange depths = choose_depths();
    for (std::size_t scale = 0; scale < set_.scales.size(); ++scale) add_linear(scale, depths);
    HeadChoice choice{.chosen = {}, .usual = candidate((1U << set_.usual_scales) - 1)};
    choice.tried_logistic = tries_logistic();
    // No candidate can gain more than the whole loss.
    choice.tried_attention = may_attend() && *choice.usual.loss * groups_ > kGainToAdd;
    if (choice.tried_attention) add_attention();
    choice.chosen = choice.usual;
    double least = *choice.usual.loss * groups_;
    for (std::uint32_t taken = 1; taken < 1U << tried_.size(); ++taken) {
      if (!has_distinct_scales(taken) || taken == (1U << set_.usual_scales) - 1) continue;
      ++choice.candidates;
      Candidate other = candidate(taken);
      const double cost = *other.loss * groups_ + needed_gain(taken);
      if (cost >= least) continue;
      least = cost;
      choice.chosen = std::move(other);
    }
    return choice;
  }

 private:
  struct Tried {
    Member member;
    std::vector<float> logits;  // [tested, classes]
    double loss = 0;
  };

  // The held-out scores of each head that `fit` gives, with the folds joined to at most `most`.
  template <class Fit>
  std::vector<std::vector<float>> cross_validate(const Member& member, std::uint32_t most,
                                                 const Fit& fit) const {
    std::map<std::uint32_t, std::uint32_t> part_of;  // by fold
    for (const std::uint32_t row : tested_) part_of[set_.folds[row]] = 0;
    for (std::uint32_t i = 0; auto& [fold, part] : part_of) part = i++ % most;
    const std::size_t classes = set_.labels.classes;
    const Bags& bags = set_.scales[member.scale];
    const FeatureRange range = set_.features_of(member.depths);
    std::vector<std::vector<float>> scores;
    for (std::uint32_t part = 0; part < std::min<std::size_t>(most, part_of.size()); ++part) {
      const auto is_held = [&](std::uint32_t row) {
        const auto found = part_of.find(set_.folds[row]);
        return found != part_of.end() && found->second == part;
      };
      const std::vector<ViewHead> heads = fit(rows_where(rows_, std::not_fn(is_held)));
      scores.resize(heads.size(), std::vector<float>(tested_.size() * classes));
      for (std::size_t i = 0; i < tested_.size(); ++i) {
        for (std::size_t h = 0; h < heads.size() && is_held(tested_[i]); ++h)
          std::ranges::copy(
              pooled_logits(std::array{outputs_of(heads[h], bags, range, tested_[i])}),
              &scores[h][i * classes]);
      }
    }
    return scores;
  }

  Tried calibrated(Member member, std::vector<float> scores) const {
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

  Tried try_member(const Member& member, std::uint32_t most_folds) const {
    const auto fit = [&](const ItemRows& rows) {
      return std::vector{fit_member(set_, member, rows)};
    };
    return calibrated(member, cross_validate(member, most_folds, fit)[0]);
  }

  // Of ridge regression on the usual scales, summed over groups. Its time grows with the cube of
  // the items, so it learns from a part of many.
  double loss_of_depths(DepthRange depths) const {
    std::vector<float> sums(tested_.size() * set_.labels.classes);
    for (std::size_t scale = 0; scale < set_.usual_scales; ++scale) {
      const Member member{.scale = scale, .depths = depths, .penalty = kPenalties[0]};
      const auto fit = [&](const ItemRows& rows) {
        return std::vector{fit_member(set_, member, some_of_each_class(set_.labels, rows))};
      };
      const Tried tried = calibrated(member, cross_validate(member, kDepthFolds, fit)[0]);
      std::ranges::transform(sums, tried.logits, sums.begin(), std::plus());
    }
    return held_out_.scaling(sums).loss * groups_;
  }

  DepthRange choose_depths() const {
    const std::vector<DepthRange> ranges = depths_to_try(set_);
    DepthRange best = ranges.front();
    double least = ranges.size() > 1 ? loss_of_depths(best) - kGainToAdd : 0;
    for (std::size_t i = 1; i < ranges.size() && least > 0; ++i) {
      const double loss = loss_of_depths(ranges[i]);
      if (loss >= least) continue;
      least = loss;
      best = ranges[i];
    }
    return best;
  }

  // The scores of ridge regression grow with the frequency of a class, not with its logarithm.
  bool tries_logistic() const { return rows_.size() >= kManyItems || set_.labels.natural; }

  void add_linear(std::size_t scale, DepthRange depths) {
    Member member{.scale = scale, .depths = depths};
    const auto scores = cross_validate(member, UINT32_MAX, [&](const ItemRows& rows) {
      const Examples examples =
          set_.labels.examples(set_.scales[scale], rows, set_.features_of(depths));
      std::vector<ViewHead> heads;
      for (LinearHead& head : fit_ridge(examples, kPenalties)) heads.push_back({std::move(head)});
      return heads;
    });
    std::vector<Tried> all;
    for (std::size_t i = 0; i < kPenalties.size(); ++i) {
      member.penalty = kPenalties[i];
      all.push_back(calibrated(member, scores[i]));
    }
    if (tries_logistic())
      all.push_back(try_member({scale, HeadKind::logistic, depths}, UINT32_MAX));
    tried_.push_back(*std::ranges::min_element(all, {}, &Tried::loss));
  }

  bool may_attend() const {
    std::map<std::uint32_t, std::size_t> counts;
    for (const std::uint32_t row : rows_) ++counts[set_.labels.of_items[row]];
    return set_.attended && std::ranges::all_of(counts, [](const auto& count) {
             return count.second >= kItemsForAttention;
           });
  }

  // On the last depth alone, because it inverts the covariance of the features.
  void add_attention() {
    const DepthRange last{set_.depths() - 1, set_.depths()};
    tried_.push_back(try_member({*set_.attended, HeadKind::attention, last}, kAttentionFolds));
  }

  // `taken` has a bit for each of tried_.
  bool has_distinct_scales(std::uint32_t taken) const {
    return (taken >> set_.scales.size()) == 0 || (taken >> *set_.attended & 1U) == 0;
  }

  double needed_gain(std::uint32_t taken) const {
    return (taken >> set_.usual_scales) > 0 ? kGainToAdd : kGainToDrop;
  }

  Candidate candidate(std::uint32_t taken) const {
    Candidate joined;
    std::vector<float> sums(tried_.front().logits.size());
    for (std::size_t i = 0; i < tried_.size(); ++i) {
      if ((taken >> i & 1U) == 0) continue;
      joined.members.push_back(tried_[i].member);
      std::ranges::transform(sums, tried_[i].logits, sums.begin(), std::plus());
    }
    const HeldOut::Scaling scaling = held_out_.scaling(sums);
    for (Member& member : joined.members)
      member.factor *= scaling.factor * static_cast<float>(joined.members.size());
    std::ranges::sort(joined.members, {}, &Member::scale);
    joined.loss = scaling.loss;
    return joined;
  }

  const LearningSet& set_;
  const ItemRows& rows_;
  const ItemRows tested_;
  const HeldOut held_out_;
  double groups_ = 0;
  std::vector<Tried> tried_;  // a linear head on each scale, then attention
};

HeadChoice without_trial(const LearningSet& set) {
  Candidate usual;
  for (std::size_t scale = 0; scale < set.usual_scales; ++scale)
    usual.members.push_back({.scale = scale,
                             .depths = depths_to_try(set).front(),
                             .penalty = kPenalties[0],
                             .factor = kUsualFactor});
  return {.chosen = usual, .usual = usual};
}

// Every second group of each class, in the order of the folds, which is random.
ItemRows half_of(const LearningSet& set, ItemRows rows) {
  std::ranges::stable_sort(rows, {}, [&](std::uint32_t row) { return set.folds[row]; });
  std::map<std::uint32_t, bool> taken;  // by group
  std::vector<std::size_t> met(set.labels.classes);
  for (const std::uint32_t row : rows) {
    if (!taken.contains(set.groups[row]))
      taken[set.groups[row]] = met[set.labels.of_items[row]]++ % 2 == 0;
  }
  return rows_where(rows, [&](std::uint32_t row) { return taken[set.groups[row]]; });
}

void predict_rows(const LearningSet& set, const Candidate& candidate,
                  const std::vector<ViewHead>& heads, const ItemRows& rows,
                  std::vector<float>& all) {
  const std::size_t classes = set.labels.classes;
  for (const std::uint32_t row : rows) {
    std::vector<ViewOutputs> scales;
    for (std::size_t i = 0; i < heads.size(); ++i)
      scales.push_back(outputs_of(heads[i], set.scales[candidate.members[i].scale],
                                  set.features_of(candidate.depths()), row));
    std::ranges::copy(softmax(pooled_logits(scales), classes), &all[row * classes]);
  }
}

}  // namespace

HeadChoice choose_heads(const LearningSet& set, const ItemRows& rows) {
  ItemRows tested = tested_rows(set, rows);
  HeadChoice choice =
      tested.empty() ? without_trial(set) : Chooser(set, rows, std::move(tested)).choose();
  choice.heads = fit_members(set, choice.chosen, rows);
  return choice;
}

OuterFolds measure_choice(const LearningSet& set, const std::function<void()>& done) {
  ItemRows all(set.folds.size());
  std::iota(all.begin(), all.end(), 0);
  const std::vector<float> empty(all.size() * set.labels.classes);
  OuterFolds measured{empty, empty};
  for (const std::uint32_t fold : std::set(set.folds.begin(), set.folds.end())) {
    const auto is_held = [&](std::uint32_t row) { return set.folds[row] == fold; };
    const ItemRows held = rows_where(all, is_held), rest = rows_where(all, std::not_fn(is_held));
    const HeadChoice choice = choose_heads(set, rest);
    predict_rows(set, choice.chosen, choice.heads, held, measured.probabilities);
    predict_rows(set, choice.chosen, fit_members(set, choice.chosen, half_of(set, rest)), held,
                 measured.with_half);
    done();
  }
  return measured;
}

}  // namespace frag::trainer
