// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/statistics.h"

#include <algorithm>
#include <numbers>
#include <utility>

#include "trainer/evaluation/metrics/shares.h"
#include "trainer/evaluation/metrics/spread.h"
#include "trainer/evaluation/point_count/point_count.h"
#include "trainer/evaluation/verdict/findings.h"

namespace frag::trainer::studies {

namespace {

using TermsOfGroup = std::vector<const ContrastTerm*>;

std::vector<TermsOfGroup> groups_by_names(const std::vector<ContrastTerm>& terms) {
  std::vector<TermsOfGroup> groups;
  for (const ContrastTerm& term : terms) {
    const auto shares_names = [&](const ContrastTerm* other) {
      return std::ranges::find_first_of(term.names, other->names) != term.names.end();
    };
    TermsOfGroup joined;
    for (TermsOfGroup& group : groups) {
      if (std::ranges::any_of(group, shares_names))
        std::ranges::copy(std::exchange(group, {}), std::back_inserter(joined));
    }
    joined.push_back(&term);
    std::erase(groups, TermsOfGroup());
    groups.push_back(std::move(joined));
  }
  return groups;
}

// By specimen, for those that have a value in every term.
std::vector<double> sums_within(const TermsOfGroup& group, bool unpooled) {
  std::vector<double> sums(group.front()->condition.values.size());
  for (const ContrastTerm* term : group) {
    const SpecimenValues& own = term->condition;
    const std::vector<double>& values =
        unpooled && !own.unpooled.empty() ? own.unpooled : own.values;
    for (std::size_t i = 0; i < sums.size(); ++i) {
      const std::size_t same =
          term == group.front()
              ? i
              : static_cast<std::size_t>(std::ranges::find(term->names, group.front()->names[i]) -
                                         term->names.begin());
      sums[i] += same < values.size() ? term->sign * values[same] : NAN;
    }
  }
  std::erase_if(sums, [](double one) { return std::isnan(one); });
  return sums;
}

// Of equal values, it is 0 and not a rounding error.
double deviation_of(const std::vector<double>& values) {
  if (values.size() < 2) return NAN;
  return std::ranges::min(values) == std::ranges::max(values) ? 0 : spread_of(values).deviation;
}

// The wider of Student's interval and that of the sample, and so the larger of their p-values.
void infer(StudyEstimate& made, double error, const Interval& sampling) {
  constexpr double kLevel = 0.05;
  const double half = error > 0 ? student_quantile(made.degrees) * error : 0;
  if (std::max({half, sampling.low, sampling.high}) <= 0) return;
  const Interval ends{made.value - std::max(half, sampling.low),
                      made.value + std::max(half, sampling.high)};
  const double inwards = made.value > 0 ? sampling.low : sampling.high;
  const double p = std::max(error > 0 ? student_p(made.value / error, made.degrees) : 0,
                            inwards > 0 ? std::erfc(std::abs(made.value) / inwards *
                                                    kNormalQuantile / std::numbers::sqrt2)
                                        : 0);
  made.interval = ends;
  // Both are computed to about six digits, which must not let them disagree.
  made.p = made.value == 0                 ? 1
           : ends.low > 0 || ends.high < 0 ? std::min(p, kLevel - 1e-8)
                                           : std::max(p, kLevel);
}

}  // namespace

StudyEstimate mean_of_specimens(const SpecimenValues& condition) {
  const std::vector<ContrastTerm> only{{1, condition}};
  StudyEstimate made = contrast_of_specimens(only);
  made.deviation = deviation_of(sums_within({only.data()}, true));
  return made;
}

StudyEstimate contrast_of_specimens(const std::vector<ContrastTerm>& terms) {
  const std::vector<TermsOfGroup> groups = groups_by_names(terms);
  StudyEstimate made{.value = 0, .groups = groups.size()};
  std::size_t fewest = SIZE_MAX;
  double variance = 0, of_degrees = 0;
  Interval sampling{0, 0};
  for (const TermsOfGroup& group : groups) {
    const std::vector<double> sums = sums_within(group, false);
    const auto count = static_cast<double>(sums.size());
    const double own = std::pow(deviation_of(sums_within(group, true)), 2) / count;
    made.specimens += sums.size();
    made.value += sums.empty() ? NAN : spread_of(sums).mean;
    fewest = std::min(fewest, sums.size());
    variance += own;
    of_degrees += own * own / (count - 1);
    for (const ContrastTerm* term : group) {
      // The complete pairs have only a part of the sample.
      const double factor =
          std::sqrt(static_cast<double>(sums_within({term}, false).size()) / count);
      auto [below, above] = term->condition.sampling;
      if (term->sign < 0) std::swap(below, above);
      sampling = {std::hypot(sampling.low, factor * below),
                  std::hypot(sampling.high, factor * above)};
    }
  }
  if (fewest < kGroupsForEstimate) return made;
  if (variance > 0) made.degrees = variance * variance / of_degrees;
  infer(made, std::sqrt(variance), sampling);
  return made;
}

std::vector<double> adjusted_by_holm(std::vector<double> p) {
  std::vector<double*> ascending;
  for (double& one : p) {
    if (!std::isnan(one)) ascending.push_back(&one);
  }
  std::ranges::sort(ascending, {}, [](const double* one) { return *one; });
  double largest = 0, remaining = static_cast<double>(ascending.size());
  for (double* one : ascending) *one = largest = std::clamp(*one * remaining--, largest, 1.0);
  return p;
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

}  // namespace frag::trainer::studies
