// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/class_rates.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <limits>
#include <set>

namespace frag::trainer {
namespace {

float score_for(const Trial& trial, std::size_t item, std::uint32_t label) {
  return trial.probabilities[item * trial.classes.size() + label];
}

// `hit` gives each item's hit, from its number and whether it is of the class.
template <class Hit>
Rates rates_by(const Trial& trial, std::uint32_t label, const Hit& hit) {
  std::array<std::vector<double>, 2> hits;
  std::array<std::vector<std::uint32_t>, 2> groups;
  for (std::size_t i = 0; i < trial.truth.size(); ++i) {
    const bool inside = trial.truth[i] == label;
    hits.at(inside ? 1 : 0).push_back(hit(i, inside));
    groups.at(inside ? 1 : 0).push_back(trial.groups[i]);
  }
  const Rates plain{estimate_share(hits[1], groups[1]), estimate_share(hits[0], groups[0])};
  if (trial.folds.empty()) return plain;
  return {widened_for_folds(plain.sensitivity), widened_for_folds(plain.specificity)};
}

// The share of the ascending `scores` below this one; equal ones count half.
double share_below(const std::vector<float>& scores, float score) {
  const auto [first, end] = std::equal_range(scores.begin(), scores.end(), score);
  const auto halves = (first - scores.begin()) + (end - scores.begin());
  return static_cast<double>(halves) / static_cast<double>(2 * scores.size());
}

// The value towards `end` from which `area` is just as far as chance explains.
double bound_of_area(double area, double end, double inside, double outside) {
  constexpr int kHalvings = 40;
  double near = area;
  for (int i = 0; i < kHalvings; ++i) {
    const double middle = (near + end) / 2;
    const double pairs = (1 - middle) / (2 - middle) + middle / (1 + middle);
    const double variance =
        middle * (1 - middle) * (1 + ((inside + outside) / 2 - 1) * pairs) / (inside * outside);
    (std::abs(middle - area) <= kNormalQuantile * std::sqrt(variance) ? near : end) = middle;
  }
  return near;
}

}  // namespace

Rates rates_of(const Trial& trial, std::uint32_t label, std::span<const std::uint32_t> predicted) {
  return rates_by(trial, label, [&](std::size_t i, bool inside) {
    return (predicted[i] == label) == inside ? 1.0 : 0.0;
  });
}

Estimate area_under_curve(const Trial& trial, std::uint32_t label) {
  std::vector<float> own, others;
  for (std::size_t i = 0; i < trial.truth.size(); ++i)
    (trial.truth[i] == label ? own : others).push_back(score_for(trial, i, label));
  std::ranges::sort(own);
  std::ranges::sort(others);
  // The mean of these placements is the area, on either side.
  const auto [of_own, of_others] = rates_by(trial, label, [&](std::size_t i, bool inside) {
    const float score = score_for(trial, i, label);
    return inside ? share_below(others, score) : 1 - share_below(own, score);
  });
  const double area = of_own.value, inside = of_own.effective_count;
  const double outside = of_others.effective_count;
  const Estimate plain{
      area,
      {bound_of_area(area, 0, inside, outside), bound_of_area(area, 1, inside, outside)},
      inside + outside};
  return trial.folds.empty() ? plain : widened_for_folds(plain);
}

std::vector<Rates> roc_curve(const Trial& trial, std::uint32_t label, std::size_t most) {
  std::set<float, std::greater<>> scores{std::numeric_limits<float>::infinity()};
  for (std::size_t i = 0; i < trial.truth.size(); ++i) scores.insert(score_for(trial, i, label));
  const std::vector thresholds(scores.begin(), scores.end());
  std::vector<Rates> curve(std::min(most, thresholds.size()));
  for (std::size_t k = 0; k < curve.size(); ++k) {
    const float least = thresholds[k * (thresholds.size() - 1) / (curve.size() - 1)];
    curve[k] = rates_by(trial, label, [&](std::size_t i, bool inside) {
      return (score_for(trial, i, label) >= least) == inside ? 1.0 : 0.0;
    });
  }
  return curve;
}

}  // namespace frag::trainer
