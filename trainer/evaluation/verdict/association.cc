// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/association.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "libfrag/base/random.h"
#include "trainer/evaluation/metrics/members.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kShuffles = 10'000;
// Shuffles that may match the data: 0.1 %, or 1 % if the data could not agree better.
constexpr std::size_t kMostMatches = 10, kMostPerfectMatches = 100;
constexpr std::size_t kMostCases = 2000;  // more only cost time
constexpr double kRounding = 1e-9;

// Independent observations.
struct Cases {
  std::vector<std::uint32_t> labels, values;
};

Cases cases_of(const Trial& trial, std::span<const std::uint32_t> values) {
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::map<std::uint32_t, std::size_t>> counts;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (values[i] != kUnknownValue) ++counts[{trial.truth[i], trial.groups[i]}][values[i]];
  }
  const std::size_t most = std::max<std::size_t>(20, kMostCases / trial.classes.size());
  std::vector<std::size_t> offered(trial.classes.size());
  for (const auto& [key, of_value] : counts) ++offered[key.first];
  std::vector<std::size_t> passed(trial.classes.size());
  Cases cases;
  for (const auto& [key, of_value] : counts) {
    if (passed[key.first]++ % ((offered[key.first] + most - 1) / most) != 0) continue;
    cases.labels.push_back(key.first);
    cases.values.push_back(
        std::ranges::max_element(of_value, {}, [](const auto& one) { return one.second; })->first);
  }
  return cases;
}

// Pearson's chi-square divided by the number of cases.
double phi_squared(const Members& by_value, const std::vector<std::uint32_t>& labels,
                   const std::vector<double>& class_sizes) {
  std::vector<double> cells(class_sizes.size());
  double sum = 0;
  for (const auto& [value, cases] : by_value) {
    double row = 0;
    for (const std::uint32_t i : cases) ++cells[labels[i]];
    for (const std::uint32_t i : cases) row += cells[labels[i]] / class_sizes[labels[i]];
    for (const std::uint32_t i : cases) cells[labels[i]] = 0;
    sum += row / static_cast<double>(cases.size());
  }
  return sum - 1;
}

double corrected_v(double phi, double cases, double values, double classes) {
  const auto freedom = [cases](double kinds) {
    return (kinds - 1) * (cases - kinds) / (cases - 1);
  };
  const double most = std::min(freedom(values), freedom(classes));
  const double excess = phi - (values - 1) * (classes - 1) / (cases - 1);
  return most > 0 && excess > 0 ? std::min(1.0, std::sqrt(excess / most)) : 0;
}

}  // namespace

double proven_association(const Trial& trial, std::span<const std::uint32_t> values) {
  Cases cases = cases_of(trial, values);
  const Members by_value = members_of(cases.values);
  const auto kinds = static_cast<double>(by_value.size());
  const auto classes = static_cast<double>(members_of(cases.labels).size());
  if (kinds < 2 || classes < 2) return 0;
  std::vector<double> sizes(trial.classes.size());
  for (const std::uint32_t label : cases.labels) ++sizes[label];
  const double seen = phi_squared(by_value, cases.labels, sizes);
  const bool perfect = seen > std::min(kinds, classes) - 1 - kRounding;
  SplitMix64 random(1);
  std::size_t matches = 0;
  for (std::size_t round = 0; round < kShuffles; ++round) {
    for (std::size_t i = cases.labels.size(); i > 1; --i)
      std::swap(cases.labels[i - 1], cases.labels[random.below(i)]);
    matches += phi_squared(by_value, cases.labels, sizes) > seen - kRounding ? 1 : 0;
    if (matches >= (perfect ? kMostPerfectMatches : kMostMatches)) return 0;
  }
  return corrected_v(seen, static_cast<double>(cases.labels.size()), kinds, classes);
}

}  // namespace frag::trainer
