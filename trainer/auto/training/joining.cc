// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/training/joining.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "trainer/auto/heads/held_out.h"
#include "trainer/nn/network.h"

namespace frag::trainer {
namespace {

constexpr float kLeastProbability = 1e-30F;

std::vector<float> joint_logits(const Joining& joining, const TwoAnswers& answers) {
  std::vector<float> logits(answers.of_heads.size());
  for (std::size_t i = 0; i < logits.size(); ++i) {
    logits[i] = joining.heads * std::log(std::max(kLeastProbability, answers.of_heads[i])) +
                joining.network * answers.of_network[i] + joining.shifts[i % joining.shifts.size()];
  }
  return logits;
}

// The network alone, with honest probabilities. If classes count equally, it must forget their
// frequencies (logit adjustment after training, Menon et al. 2021).
Joining network_alone(const TwoAnswers& answers, const Labels& labels, const ItemRows& rows) {
  const HeldOut natural({labels.classes, labels.of_items, true}, rows);
  Joining alone{0, natural.scaling(answers.of_network).factor, std::vector<float>(labels.classes)};
  if (labels.natural) return alone;
  std::vector<float> counts(labels.classes);
  for (const std::uint32_t label : labels.of_items) ++counts[label];
  for (std::size_t c = 0; c < counts.size(); ++c)
    alone.shifts[c] = counts[c] > 0 ? -std::log(counts[c]) : -std::log(std::ranges::max(counts));
  return alone;
}

Joining blend(Joining alone, float share, float factor) {
  alone.heads = factor * (1 - share);
  alone.network *= factor * share;
  for (float& shift : alone.shifts) shift *= factor * share;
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
  constexpr double kStandardErrors = 2;
  std::map<std::uint32_t, double> gains;
  for (std::size_t i = 0; i < groups.size(); ++i)
    gains[groups[i]] += before.losses[i] - after.losses[i];
  const auto count = static_cast<double>(gains.size());
  double mean = 0, squares = 0;
  for (const auto& [group, gain] : gains) mean += gain / count;
  for (const auto& [group, gain] : gains) squares += (gain - mean) * (gain - mean);
  return mean > kStandardErrors * std::sqrt(squares / (count * std::max(1.0, count - 1)));
}

}  // namespace

std::vector<float> Joining::probabilities(const TwoAnswers& answers) const {
  return softmax(joint_logits(*this, answers), shifts.size());
}

Joining fit_joining(const TwoAnswers& answers, const Labels& labels, const ItemRows& rows,
                    std::span<const std::uint32_t> groups) {
  constexpr int kSteps = 10;
  const HeldOut held_out(labels, rows);
  const Joining alone = network_alone(answers, labels, rows);
  std::vector<std::pair<double, Joining>> tried;
  // The heads keep a share, because maps of an image show their answers.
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
  best.is_better = after.accuracy >= before.accuracy && is_clear_gain(before, after, groups);
  return best;
}

}  // namespace frag::trainer
