// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/training/joining.h"

#include <algorithm>
#include <cmath>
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
                joining.network * answers.of_network[i];
  }
  return logits;
}

Joining blend(Joining alone, float share, float factor) {
  alone.heads = factor * (1 - share);
  alone.network *= factor * share;
  return alone;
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

std::vector<float> Joining::probabilities(const TwoAnswers& answers) const {
  return softmax(joint_logits(*this, answers), classes);
}

Joining fit_joining(const TwoAnswers& answers, const Labels& labels, const ItemRows& rows,
                    std::span<const std::uint32_t> groups) {
  constexpr int kSteps = 10;
  const HeldOut held_out(labels, rows);
  const Joining alone{0, held_out.scaling(answers.of_network).factor, labels.classes};
  std::vector<std::pair<double, Joining>> tried;
  // The heads keep a share, because they see the whole image, and learn from all groups.
  for (int step = 0; step < kSteps; ++step) {
    const float share = static_cast<float>(step) / kSteps;
    const auto [factor, loss] = held_out.scaling(joint_logits(blend(alone, share, 1), answers));
    tried.emplace_back(loss, blend(alone, share, factor));
  }
  Joining best =
      std::ranges::min_element(tried, {}, [](const auto& one) { return one.first; })->second;
  const Outcomes before = outcomes_of(joint_logits(tried.front().second, answers), labels, rows);
  const Outcomes after = outcomes_of(joint_logits(best, answers), labels, rows);
  best.accuracy = after.accuracy;
  best.accuracy_of_heads = before.accuracy;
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
    const Joining joining = fit_joining(
        {rows_at(answers.of_heads, classes, others), rows_at(answers.of_network, classes, others)},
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
