// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/heads/familiarity.h"

#include <ATen/Functions.h>
#include <ATen/TensorOperators.h>

#include <algorithm>
#include <cmath>
#include <map>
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
constexpr std::size_t kLeastHeldOut = 8, kLeastImages = 3;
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

double familiar_quantile(std::vector<double> values) {
  std::ranges::sort(values);
  return values[static_cast<std::size_t>(kFamiliarShare * static_cast<double>(values.size()))];
}

// One in forty further values exceeds it, if they are normal.
double bound_of_next(const std::vector<double>& values) {
  const auto count = static_cast<double>(values.size());
  const Spread spread = spread_of(values);
  return spread.mean + student_quantile(count - 1) * spread.deviation * std::sqrt(1 + 1 / count);
}

using FeatureRows = std::vector<std::span<const float>>;

FeatureRows rows_outside(std::uint32_t fold, const Examples& examples,
                         std::span<const std::uint32_t> folds) {
  FeatureRows rows;
  for (std::size_t i = 0; i < folds.size(); ++i) {
    if (folds[i] != fold) rows.push_back(examples.features[i]);
  }
  return rows;
}

// Fisher's discriminant, with the summary for a covariance. It is 0 at the mean of the usual rows,
// and `top` at that of the changed ones.
std::optional<LinearHead> discriminant(const FeatureRows& usual, const FeatureRows& changed,
                                       double top) {
  if (std::ssize(usual) < kExamplesPerDirection || changed.empty()) return std::nullopt;
  const auto doubles = [](std::span<const float> row) {
    return at::tensor(at::ArrayRef<float>(row.data(), row.size())).to(at::kDouble);
  };
  const Familiarity summary = summary_of(usual, usual.front().size(), kMostDirections);
  const at::Tensor mean = doubles(summary.mean), scale = doubles(summary.scale);
  const at::Tensor directions = doubles(summary.directions).view({-1, mean.size(0)});
  at::Tensor shift = at::zeros_like(mean);
  for (const std::span<const float> row : changed) shift += doubles(row) - mean;
  shift *= scale / std::ssize(changed);
  const at::Tensor rest = shift - directions.t().mv(directions.mv(shift));
  const auto length = rest.dot(shift).item<double>();
  constexpr double kLeastLength = 1e-6;
  if (length < kLeastLength) return std::nullopt;
  const at::Tensor weight = rest * scale * (top / length);
  return LinearHead{floats_in(weight), {-weight.dot(mean).item<float>()}};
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
  const double limit = familiar_quantile(std::move(distances));
  if (limit == 0) return std::nullopt;
  return with_limit(summary_of(examples.features, examples.width, most_directions), limit);
}

std::optional<Familiarity> fit_familiarity_of_means(const Examples& examples,
                                                    std::span<const std::uint32_t> folds,
                                                    std::span<const std::uint32_t> images) {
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
  return with_limit(summary_of(examples.features, examples.width, kMostDirections),
                    std::exp(bound_of_next(logarithms)));
}

std::optional<LinearHead> fit_score_of_change(const Examples& examples,
                                              std::span<const std::uint32_t> folds,
                                              std::span<const std::uint32_t> images,
                                              const Examples& changed,
                                              std::span<const std::uint32_t> folds_of_changed) {
  std::vector<float> scores;
  std::map<std::uint32_t, std::vector<double>> by_image;
  for (const auto& [fold, held] : members_of(folds)) {
    const std::optional<LinearHead> score = discriminant(
        rows_outside(fold, examples, folds), rows_outside(fold, changed, folds_of_changed), 1);
    if (!score) continue;
    for (const std::uint32_t i : held) {
      score->apply(examples.features[i], scores);
      by_image[images[i]].push_back(scores.back());
    }
  }
  if (by_image.size() < kLeastImages) return std::nullopt;
  std::vector<double> means;
  means.reserve(by_image.size());
  for (const auto& [image, own] : by_image) means.push_back(spread_of(own).mean);
  // A small image may be a single example.
  const double limit =
      std::max({0.5, bound_of_next(means), familiar_quantile({scores.begin(), scores.end()})});
  return discriminant(examples.features, changed.features, 1 / limit);
}

}  // namespace frag::trainer
