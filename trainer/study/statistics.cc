// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/statistics.h"

#include <algorithm>

#include "trainer/evaluation/metrics/spread.h"
#include "trainer/evaluation/verdict/findings.h"

namespace frag::trainer::studies {

namespace {

void set_interval(StudyEstimate& estimate, double half, const Interval& sampling) {
  if (std::max({half, sampling.low, sampling.high}) > 0)
    estimate.interval = {estimate.value - std::max(half, sampling.low),
                         estimate.value + std::max(half, sampling.high)};
}

double variance_of_mean(const StudyEstimate& mean) {
  return mean.deviation * mean.deviation / static_cast<double>(mean.specimens);
}

}  // namespace

StudyEstimate mean_of_specimens(const SpecimenValues& condition) {
  std::vector<double> values = condition.values;
  std::erase_if(values, [](double one) { return std::isnan(one); });
  if (values.empty()) return {};
  const Spread spread = spread_of(values);
  StudyEstimate made{values.size(), spread.mean, values.size() > 1 ? spread.deviation : NAN};
  if (values.size() < kGroupsForEstimate) return made;
  if (std::ranges::min(values) == std::ranges::max(values)) made.deviation = 0;  // not rounding
  set_interval(
      made,
      student_quantile(static_cast<double>(values.size() - 1)) * std::sqrt(variance_of_mean(made)),
      condition.sampling);
  return made;
}

StudyEstimate difference_of_specimens(const SpecimenValues& condition,
                                      const SpecimenValues& reference, bool paired) {
  const Interval sampling{std::hypot(condition.sampling.low, reference.sampling.high),
                          std::hypot(condition.sampling.high, reference.sampling.low)};
  if (paired) {
    SpecimenValues pairs{condition.values, sampling};
    std::ranges::transform(pairs.values, reference.values, pairs.values.begin(), std::minus());
    return mean_of_specimens(pairs);
  }
  const StudyEstimate a = mean_of_specimens(condition), b = mean_of_specimens(reference);
  StudyEstimate made{a.specimens + b.specimens, a.value - b.value};
  if (std::min(a.specimens, b.specimens) < kGroupsForEstimate) return made;
  const double variance = variance_of_mean(a) + variance_of_mean(b);
  const auto term = [variance](const StudyEstimate& one) {
    return std::pow(variance_of_mean(one) / variance, 2) / static_cast<double>(one.specimens - 1);
  };
  set_interval(made,
               variance > 0 ? student_quantile(1 / (term(a) + term(b))) * std::sqrt(variance) : 0,
               sampling);
  return made;
}

Interval sampling_of_images(const std::vector<double>& shares, const std::vector<double>& images) {
  const StudyEstimate mean = mean_of_specimens({shares});
  if (mean.specimens == 0) return {0, 0};
  // If all images of each specimen agree, they may well be one observation.
  const bool is_mixed = std::ranges::any_of(shares, [](double one) { return one > 0 && one < 1; });
  double inverse = 0;
  for (const double count : images) inverse += count == 0 ? 0 : is_mixed ? 1 / count : 1;
  const double trials = std::round(std::pow(mean.specimens, 2) / inverse),
               hits = std::round(mean.value * trials);
  const Interval exact =
      exact_interval(static_cast<std::uint64_t>(hits), static_cast<std::uint64_t>(trials));
  return {hits / trials - exact.low, exact.high - hits / trials};
}

std::vector<SpecimenValues> corrected_by_points(const std::vector<CountedSpecimen>& specimens,
                                                const CountedClasses& counted) {
  const std::size_t classes = specimens.front().mapped.size();
  std::size_t fewest = SIZE_MAX;
  for (const CountedSpecimen& one : specimens) fewest = std::min(fewest, one.points.size());
  CountedSpecimen pooled{std::vector<double>(classes), {}};  // in which all count equally
  for (const CountedSpecimen& one : specimens) {
    std::ranges::copy(std::span(one.points).first(std::min(one.points.size(), fewest + 1)),
                      std::back_inserter(pooled.points));
    for (std::size_t c = 0; c < classes; ++c)
      pooled.mapped[c] += one.mapped[c] / static_cast<double>(specimens.size());
  }
  std::vector<SpecimenValues> all;
  for (const CountedShare& one : count_shares(pooled.mapped, pooled.points, counted))
    all.push_back({{}, {one.share - one.interval.low, one.interval.high - one.share}});
  for (CountedSpecimen one : specimens) {
    // A class that none of its own points has hit errs as in the whole condition.
    std::vector<bool> is_hit(classes);
    for (const CountedPoint& point : one.points) {
      if (point.named) is_hit[point.predicted] = true;
    }
    std::ranges::copy_if(pooled.points, std::back_inserter(one.points),
                         [&](const CountedPoint& point) { return !is_hit[point.predicted]; });
    const std::vector<double> shares = counted.shares_of(corrected_shares(one.mapped, one.points));
    for (std::size_t c = 0; c < classes; ++c) all[c].values.push_back(shares[c]);
  }
  return all;
}

}  // namespace frag::trainer::studies
