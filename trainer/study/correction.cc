// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/correction.h"

#include <algorithm>

namespace frag::trainer::studies {

namespace {

using ByClass = PointConfusion::ByClass;

// The mean departure of each specimen's points, and how much of it is more than chance.
class Departures {
 public:
  Departures(const std::vector<CountedSpecimen>& specimens, const PointConfusion& confusion) {
    double all = 0, of_points = 0, of_means = 0, counted = 0;
    for (const CountedSpecimen& one : specimens) {
      ByClass& mean = means_.emplace_back(one.mapped.size());
      double& count = counts_.emplace_back();
      for (const CountedPoint& point : one.points) {
        if (!point.named) continue;
        const ByClass own = confusion.departure(point);
        mean += own;
        of_points += (own * own).sum();
        ++count;
      }
      mean /= std::max(1.0, count);
      of_means += count * (mean * mean).sum();
      all += count;
      counted += count > 0 ? 1 : 0;
    }
    if (counted < 2 || all == counted) return;
    // An analysis of variance. Few specimens give a noisy one, so two standard errors are allowed.
    within_ = std::max(0.0, of_points - of_means) / (all - counted);
    const double by_chance = within_ * (1 + 2 * std::sqrt(2 / (counted - 1)));
    between_ = std::max(0.0, of_means / (counted - 1) - by_chance) * counted / all;
  }

  const ByClass& mean(std::size_t specimen) const { return means_[specimen]; }
  double credibility(std::size_t specimen) const {
    const double own = between_ * counts_[specimen];
    const double points = abs(means_[specimen]).max() * counts_[specimen];  // one may be a slip
    return own > 0 && points > 1 ? own / (own + within_) * (1 - 1 / points) : 0;
  }

 private:
  std::vector<ByClass> means_;
  std::vector<double> counts_;
  double within_ = 0, between_ = 0;  // variances of a point and of a specimen
};

// With exact limits. All specimens count equally, so some of their points may stay unused.
std::vector<CountedShare> count_of_condition(const std::vector<CountedSpecimen>& specimens,
                                             const CountedClasses& counted) {
  std::size_t fewest = SIZE_MAX;
  for (const CountedSpecimen& one : specimens) fewest = std::min(fewest, one.points.size());
  CountedSpecimen pooled{std::vector<double>(specimens.front().mapped.size()), {}};
  for (const CountedSpecimen& one : specimens) {
    std::ranges::copy(std::span(one.points).first(std::min(one.points.size(), fewest + 1)),
                      std::back_inserter(pooled.points));
    for (std::size_t c = 0; c < one.mapped.size(); ++c)
      pooled.mapped[c] += one.mapped[c] / static_cast<double>(specimens.size());
  }
  return count_shares(pooled.mapped, pooled.points, counted);
}

}  // namespace

std::vector<SpecimenValues> corrected_by_points(const std::vector<CountedSpecimen>& specimens,
                                                const CountedClasses& counted) {
  PointConfusion confusion(specimens.front().mapped.size());
  for (const CountedSpecimen& one : specimens) confusion.add(one.points);
  const Departures departures(specimens, confusion);
  std::vector<SpecimenValues> all(specimens.front().mapped.size());
  const auto total = [&](const ByClass& areas) {
    double sum = 0;
    for (std::size_t c = 0; c < all.size(); ++c) sum += counted.has(c) ? areas[c] : 0;
    return sum;
  };
  for (std::size_t i = 0; i < specimens.size(); ++i) {
    const std::vector<double>& mapped = specimens[i].mapped;
    ByClass areas = confusion.corrected(mapped, kLeastPointsOfClass) +
                    departures.mean(i) * departures.credibility(i);
    for (double& area : areas) area = std::max(0.0, area);
    const std::vector<double> shares = counted.shares_of({begin(areas), end(areas)});
    // To first order, since a ratio of few points may have any value.
    const ByClass rest = confusion.corrected(mapped, 1) + departures.mean(i) - areas;
    for (std::size_t c = 0; c < all.size(); ++c) {
      all[c].values.push_back(shares[c]);
      all[c].unpooled.push_back(shares[c] + (rest[c] - shares[c] * total(rest)) / total(areas));
    }
  }
  const std::vector<CountedShare> exact = count_of_condition(specimens, counted);
  for (std::size_t c = 0; c < all.size(); ++c) {
    const double mean = mean_of_specimens(all[c]).value;
    all[c].sampling = {std::max(0.0, mean - exact[c].interval.low),
                       std::max(0.0, exact[c].interval.high - mean)};
  }
  return all;
}

}  // namespace frag::trainer::studies
