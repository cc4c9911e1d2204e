// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/point_count/point_count.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "trainer/evaluation/metrics/shares.h"

namespace frag::trainer {
namespace {

// The chance of at most `hits`, for 0 < share < 1.
double binomial_tail(std::uint64_t hits, std::uint64_t trials, double share) {
  const double log_odds = std::log(share / (1 - share));
  double log_term = static_cast<double>(trials) * std::log1p(-share), sum = 0;
  for (std::uint64_t k = 0; k <= hits; ++k) {
    sum += std::exp(log_term);
    log_term += log_odds + std::log(static_cast<double>(trials - k) / static_cast<double>(k + 1));
  }
  return sum;
}

double exact_upper_limit(std::uint64_t hits, std::uint64_t trials) {
  constexpr int kHalvings = 30;
  constexpr double kTail = 0.025;
  if (hits == trials) return 1;
  double low = 0, high = 1;
  for (int i = 0; i < kHalvings; ++i) {
    const double middle = (low + high) / 2;
    (binomial_tail(hits, trials, middle) > kTail ? low : high) = middle;
  }
  return high;
}

// The pixels that the model gives a class, or all others.
struct PointStratum {
  double area = 0;
  std::uint64_t points = 0, hits = 0, unnamed = 0;

  double rate(std::uint64_t count) const {
    return points == 0 ? 0 : static_cast<double>(count) / static_cast<double>(points);
  }
};

// The limits of the strata add as their variances do (Zou and Donner 2008).
Interval interval_of_strata(const std::array<PointStratum, 2>& strata) {
  double least = 0, most = 0, below = 0, above = 0;
  for (const PointStratum& one : strata) {
    const std::uint64_t possible = one.hits + one.unnamed;
    const double high = one.points == 0 ? 1 : one.rate(possible);
    least += one.area * one.rate(one.hits);
    most += one.area * high;
    below = std::hypot(below,
                       one.area * (one.rate(one.hits) - exact_interval(one.hits, one.points).low));
    above = std::hypot(above, one.area * (exact_interval(possible, one.points).high - high));
  }
  return {std::max(0.0, least - below), std::min(1.0, most + above)};
}

// The points and intervals of some classes as one, as shares of the whole map.
template <class IsMeant>
CountedShare count_together(std::span<const double> mapped, std::span<const CountedPoint> points,
                            IsMeant is_meant) {
  double area = 0;
  for (std::uint32_t c = 0; c < mapped.size(); ++c) area += is_meant(c) ? mapped[c] : 0;
  std::array<PointStratum, 2> strata{{{.area = 1 - area}, {.area = area}}};
  PointStratum all;
  for (const CountedPoint& point : points) {
    for (PointStratum* one : {&strata[is_meant(point.predicted) ? 1 : 0], &all}) {
      ++one->points;
      one->hits += point.named && is_meant(*point.named) ? 1U : 0U;
      one->unnamed += point.named ? 0U : 1U;
    }
  }
  const auto count = static_cast<double>(all.points);
  return {.points = all.hits,
          .interval = interval_of_strata(strata),
          .by_points = {wilson_interval(all.rate(all.hits), count).low,
                        wilson_interval(all.rate(all.hits + all.unnamed), count).high}};
}

// Of part / (part + rest). It takes their errors for opposite, so it holds however they are
// related.
Interval part_of_both(const Interval& part, const Interval& rest) {
  return {part.low > 0 ? part.low / (part.low + rest.high) : 0,
          rest.low > 0 ? part.high / (part.high + rest.low) : 1};
}

}  // namespace

void PointConfusion::add(std::span<const CountedPoint> points) {
  for (const CountedPoint& point : points) {
    if (point.named) ++named_[point.predicted][*point.named];
  }
}

PointConfusion::ByClass PointConfusion::corrected(std::span<const double> mapped,
                                                  double least) const {
  ByClass shares(mapped.size());
  for (std::size_t c = 0; c < mapped.size(); ++c) {
    ByClass row = named_[c];
    row[c] += std::max(0.0, least - row.sum());
    shares += row * (mapped[c] / row.sum());
  }
  return shares;
}

PointConfusion::ByClass PointConfusion::departure(const CountedPoint& point) const {
  ByClass made = named_[point.predicted] / -named_[point.predicted].sum();
  made[point.named.value()] += 1;
  return made;
}

Interval exact_interval(std::uint64_t hits, std::uint64_t trials) {
  return {1 - exact_upper_limit(trials - hits, trials), exact_upper_limit(hits, trials)};
}

std::vector<CountedShare> count_shares(std::span<const double> mapped,
                                       std::span<const CountedPoint> points,
                                       const CountedClasses& counted) {
  PointConfusion confusion(mapped.size());
  confusion.add(points);
  const PointConfusion::ByClass areas = confusion.corrected(mapped);
  const std::vector<double> shares = counted.shares_of({begin(areas), end(areas)});
  std::vector<CountedShare> all;
  for (std::uint32_t c = 0; c < mapped.size(); ++c) {
    CountedShare& own = all.emplace_back(
        count_together(mapped, points, [c](std::uint32_t one) { return one == c; }));
    if (!counted.has_all()) {
      const CountedShare rest = count_together(
          mapped, points, [&](std::uint32_t one) { return one != c && counted.has(one); });
      own.interval = part_of_both(own.interval, rest.interval);
      own.by_points = part_of_both(own.by_points, rest.by_points);
    }
    own.share = shares[c];
    own.interval = {std::min(own.interval.low, own.share), std::max(own.interval.high, own.share)};
    if (std::isnan(own.share)) own.interval = own.by_points = {own.share, own.share};
  }
  return all;
}

}  // namespace frag::trainer
