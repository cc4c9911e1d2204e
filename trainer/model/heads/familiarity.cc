// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/heads/familiarity.h"

#include <ATen/Functions.h>
#include <ATen/TensorOperators.h>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <set>

#include "libfrag/base/stop.h"
#include "trainer/evaluation/metrics/members.h"
#include "trainer/evaluation/metrics/spread.h"
#include "trainer/model/heads/standardised.h"

namespace frag::trainer {
namespace {

// With a direction per example, the summary would reveal each of them.
constexpr std::int64_t kMostDirections = 64, kExamplesPerDirection = 4;
constexpr std::size_t kMostSummarised = 1000;  // the time grows with the cube
constexpr std::size_t kLeastHeldOut = 8;
constexpr double kDirectionPenalty = 0.1;  // per feature
constexpr double kFamiliarShare = 0.95;

Familiarity summary_of(const std::vector<std::span<const float>>& rows, std::size_t width,
                       std::size_t most_directions) {
  throw_if_stopped();
  std::vector<std::span<const float>> some(std::min(rows.size(), kMostSummarised));
  for (std::size_t i = 0; i < some.size(); ++i) some[i] = rows[i * rows.size() / some.size()];
  const Standardised features(some, width, at::ones({std::ssize(some)}, at::kDouble));
  const at::Tensor& z = features.rows();
  // Most of the features' space must stay outside, also that of a narrow encoder.
  const std::int64_t rank =
      std::clamp<std::int64_t>(std::min(std::min(z.size(0), z.size(1)) / kExamplesPerDirection,
                                        static_cast<std::int64_t>(most_directions)),
                               1, kMostDirections);
  const auto [values, vectors] = at::linalg_eigh(z.mm(z.t()));  // ascending
  const at::Tensor lengths =
      (values.slice(0, -rank) + kDirectionPenalty * static_cast<double>(width)).sqrt();
  return {.mean = floats_in(features.mean()),
          .scale = floats_in(features.deviation().reciprocal()),
          .directions = floats_in((vectors.slice(1, -rank) / lengths).t().mm(z))};
}

Familiarity with_limit(Familiarity summary, double limit) {
  for (float& factor : summary.scale) factor /= static_cast<float>(std::sqrt(limit));
  return summary;
}

// The distances of `tested` from the examples of the other folds. Without those whose class is in
// no other fold: they would count as a new class.
std::vector<double> held_out_distances(const Examples& examples,
                                       std::span<const std::uint32_t> folds, const Examples& tested,
                                       std::span<const std::uint32_t> folds_of_tested,
                                       std::size_t most_directions) {
  std::vector<double> distances;
  for (const auto& [fold, held] : members_of(folds_of_tested)) {
    std::vector<std::span<const float>> others;
    std::set<std::uint32_t> known;
    for (std::size_t i = 0; i < folds.size(); ++i) {
      if (folds[i] == fold) continue;
      others.push_back(examples.features[i]);
      known.insert(examples.targets[i]);
    }
    if (std::ssize(others) < kExamplesPerDirection) continue;
    const Familiarity summary = summary_of(others, examples.width, most_directions);
    for (const std::uint32_t i : held) {
      if (known.contains(tested.targets[i]))
        distances.push_back(summary.distance(tested.features[i]));
    }
  }
  return distances;
}

}  // namespace

double Familiarity::distance(std::span<const float> features) const {
  std::vector<double> z(mean.size());
  for (std::size_t i = 0; i < z.size(); ++i)
    z[i] = (static_cast<double>(features[i]) - mean[i]) * scale[i];
  double rest = std::transform_reduce(z.begin(), z.end(), z.begin(), 0.0);
  for (std::size_t first = 0; first < directions.size(); first += z.size()) {
    const double along = std::transform_reduce(z.begin(), z.end(), &directions[first], 0.0);
    rest -= along * along;
  }
  return std::max(0.0, rest);
}

std::optional<Familiarity> fit_familiarity(const Examples& examples,
                                           std::span<const std::uint32_t> folds,
                                           std::size_t most_directions) {
  std::vector<double> distances =
      held_out_distances(examples, folds, examples, folds, most_directions);
  if (distances.size() < kLeastHeldOut) return std::nullopt;
  std::ranges::sort(distances);
  const double limit =
      distances[static_cast<std::size_t>(kFamiliarShare * static_cast<double>(distances.size()))];
  if (limit == 0) return std::nullopt;
  return with_limit(summary_of(examples.features, examples.width, most_directions), limit);
}

std::optional<Familiarity> fit_familiarity_of_means(const Examples& examples,
                                                    std::span<const std::uint32_t> folds,
                                                    std::span<const std::uint32_t> images) {
  constexpr std::size_t kLeastImages = 3;
  Examples means{.classes = 1, .width = examples.width};
  std::vector<std::vector<float>> rows;
  std::vector<std::uint32_t> of_means;
  for (const auto& [image, own] : members_of(images)) {
    std::vector<float>& mean = rows.emplace_back(examples.width);
    for (const std::uint32_t i : own) {
      for (std::size_t k = 0; k < mean.size(); ++k)
        mean[k] += examples.features[i][k] / static_cast<float>(own.size());
    }
    of_means.push_back(folds[own.front()]);
  }
  means.features.assign(rows.begin(), rows.end());
  means.targets.resize(rows.size());
  std::vector<double> logarithms;
  for (const double one : held_out_distances(examples, folds, means, of_means, kMostDirections)) {
    if (one > 0) logarithms.push_back(std::log(one));
  }
  if (logarithms.size() < kLeastImages) return std::nullopt;
  const auto count = static_cast<double>(logarithms.size());
  const Spread spread = spread_of(logarithms);
  const double reach = student_quantile(count - 1) * spread.deviation * std::sqrt(1 + 1 / count);
  return with_limit(summary_of(examples.features, examples.width, kMostDirections),
                    std::exp(spread.mean + reach));
}

}  // namespace frag::trainer
