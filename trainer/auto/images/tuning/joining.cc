// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/tuning/joining.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <map>
#include <set>

#include "trainer/auto/heads/held_out.h"
#include "trainer/evaluation/verdict/trial.h"
#include "trainer/nn/network.h"

namespace frag::trainer {
namespace {

constexpr float kLeastProbability = 1e-30F;

std::vector<float> joint_logits(const Joining& joining, const TwoAnswers& answers) {
  std::vector<float> logits(answers.of_heads.size());
  for (std::size_t i = 0; i < logits.size(); ++i) {
    logits[i] = joining.heads * std::log(std::max(kLeastProbability, answers.of_heads[i])) +
                joining.network * answers.of_network[i] +
                joining.rarity * answers.rarities[i % joining.classes];
  }
  return logits;
}

Joining blend(const Joining& alone, float share) {
  return {1 - share, share * alone.network, share * alone.rarity, alone.classes};
}

// The best of those that `vary` makes from 0, 0.1 and so on up to 0.9, each with its best factor.
Joining best_joining(const HeldOut& held_out, const TwoAnswers& answers,
                     const std::function<Joining(float)>& vary) {
  constexpr int kSteps = 10;
  Joining best;
  double least_loss = std::numeric_limits<double>::infinity();
  for (int step = 0; step < kSteps; ++step) {
    const Joining one = vary(static_cast<float>(step) / kSteps);
    const auto [factor, loss] = held_out.scaling(joint_logits(one, answers));
    if (step > 0 && !(loss < least_loss)) continue;
    least_loss = loss;
    best = {factor * one.heads, factor * one.network, factor * one.rarity, one.classes};
  }
  return best;
}

struct Outcomes {
  std::vector<double> losses;  // per row, weighted
  double accuracy = 0;
};

Outcomes outcomes_of(const std::vector<float>& logits, const Labels& labels, const ItemRows& rows) {
  const std::vector<float> weights = labels.weights(rows);
  Outcomes outcomes;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const auto row = std::span(logits).subspan(i * labels.classes, labels.classes);
    const std::uint32_t truth = labels.of_items[rows[i]];
    outcomes.losses.push_back(weights[i] * scaled_loss(row, truth, 1).loss);
    if (std::ranges::max_element(row) - row.begin() == truth)
      outcomes.accuracy += weights[i] / static_cast<double>(rows.size());
  }
  return outcomes;
}

bool is_clear_gain(const Outcomes& before, const Outcomes& after,
                   std::span<const std::uint32_t> groups) {
  std::map<std::uint32_t, double> gains;
  for (std::size_t i = 0; i < groups.size(); ++i)
    gains[groups[i]] += before.losses[i] - after.losses[i];
  const auto count = static_cast<double>(gains.size());
  double mean = 0, squares = 0;
  for (const auto& [group, gain] : gains) mean += gain / count;
  for (const auto& [group, gain] : gains) squares += (gain - mean) * (gain - mean);
  return mean > std::sqrt(squares / (count * std::max(1.0, count - 1)));
}

}  // namespace

std::vector<float> rarities_in(const Labels& labels, const ItemRows& rows) {
  std::vector<float> rarities(labels.classes);
  for (const std::uint32_t row : rows) ++rarities[labels.of_items[row]];
  const float most = std::ranges::max(rarities);
  for (float& count : rarities) count = count > 0 ? std::log(most / count) : 0;
  return rarities;
}

std::vector<float> Joining::probabilities(const TwoAnswers& answers) const {
  return softmax(joint_logits(*this, answers), classes);
}

Joining fit_joining(const TwoAnswers& answers, const Labels& labels, const ItemRows& rows,
                    std::span<const std::uint32_t> groups) {
  const HeldOut held_out(labels, rows);
  const float factor = held_out.scaling(answers.of_network).factor;
  const Joining alone = best_joining(held_out, answers, [&](float rarity) {
    return Joining{0, factor, rarity, labels.classes};
  });
  // The heads keep a share, because they see the whole image, and learn from all groups.
  Joining best = best_joining(held_out, answers, [&](float share) { return blend(alone, share); });
  Joining heads = blend(alone, 0);
  heads.heads = held_out.scaling(joint_logits(heads, answers)).factor;
  const Outcomes before = outcomes_of(joint_logits(heads, answers), labels, rows);
  const Outcomes after = outcomes_of(joint_logits(best, answers), labels, rows);
  best.accuracy = after.accuracy;
  best.accuracy_of_heads = before.accuracy;
  best.accuracy_of_network = held_out.balanced_accuracy(joint_logits(alone, answers));
  best.is_better = is_clear_gain(before, after, groups);
  return best;
}

std::vector<float> cross_fit_joining(const TwoAnswers& answers, const Labels& labels,
                                     const ItemRows& rows, const std::vector<std::uint32_t>& groups,
                                     std::span<const std::uint32_t> parts) {
  const std::size_t classes = labels.classes;
  std::vector<float> all = answers.of_heads;
  for (const std::uint32_t part : std::set(parts.begin(), parts.end())) {
    const ItemRows others =
        rows_where(all_rows(rows.size()), [&](std::uint32_t i) { return parts[i] != part; });
    const Joining joining =
        fit_joining({rows_at(answers.of_heads, classes, others),
                     rows_at(answers.of_network, classes, others), answers.rarities},
                    labels, rows_at(rows, 1, others), rows_at(groups, 1, others));
    if (!joining.is_better) continue;
    const std::vector<float> joint = joining.probabilities(answers);
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (parts[i / classes] == part) all[i] = joint[i];
    }
  }
  return all;
}

}  // namespace frag::trainer
