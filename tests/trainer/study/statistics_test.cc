// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/statistics.h"

#include <algorithm>
#include <array>
#include <catch2/catch.hpp>
#include <numbers>

#include "libfrag/base/random.h"
#include "trainer/study/correction.h"

namespace frag::trainer::studies {
namespace {

constexpr int kStudies = 1000;
constexpr std::array kTrueShares{0.30, 0.36}, kSpreadOfSpecimens{0.02, 0.04};

double normal_of(SplitMix64& random) {
  const double radius = std::sqrt(-2 * std::log1p(-random.uniform()));
  return radius * std::cos(2 * std::numbers::pi * random.uniform());
}

StudyEstimate difference_of_specimens(const SpecimenValues& one, const SpecimenValues& reference) {
  return contrast_of_specimens({{1, one}, {-1, reference}});
}

// 3 to 8 specimens, with 1 to 10 images each.
SpecimenValues drawn_condition(SplitMix64& random, std::size_t c) {
  SpecimenValues made{std::vector<double>(3 + random.below(6))};
  for (double& value : made.values) {
    const double of_images = 0.03 / std::sqrt(1 + random.below(10));
    value = kTrueShares[c] + std::hypot(kSpreadOfSpecimens[c], of_images) * normal_of(random);
  }
  return made;
}

// Of both means, and of their difference.
struct IntervalRecord {
  void add(const std::array<SpecimenValues, 2>& both) {
    const std::array found{mean_of_specimens(both[0]), mean_of_specimens(both[1]),
                           difference_of_specimens(both[1], both[0])};
    const std::array truth{kTrueShares[0], kTrueShares[1], kTrueShares[1] - kTrueShares[0]};
    for (std::size_t i = 0; i < found.size(); ++i) {
      const Interval ends = found[i].interval.value_or(Interval{0, 0});
      covered[i] += ends.low <= truth[i] && truth[i] <= ends.high ? 1 : 0;
      contradictions += (found[i].p < 0.05) != (ends.low > 0 || ends.high < 0) ? 1 : 0;
      widths[i].push_back(ends.high - ends.low);
    }
  }

  double median_width(std::size_t i) {
    std::ranges::sort(widths[i]);
    return widths[i][kStudies / 2];
  }

  int contradictions = 0;  // between a p-value and its interval
  std::array<int, 3> covered{};
  std::array<std::vector<double>, 3> widths;
};

TEST_CASE("intervals over specimens cover the true means and their difference") {
  SplitMix64 random(1);
  IntervalRecord record;
  for (int i = 0; i < kStudies; ++i)
    record.add({drawn_condition(random, 0), drawn_condition(random, 1)});
  for (const int covered : record.covered) CHECK(covered >= 930);
}

TEST_CASE("without any effect, Holm's method keeps the chance of a finding among six conditions") {
  SplitMix64 random(1);
  int findings = 0, unadjusted = 0;
  for (int i = 0; i < kStudies; ++i) {
    std::vector<SpecimenValues> conditions;
    std::vector<double> p;
    while (conditions.size() < 6) {
      const SpecimenValues next = drawn_condition(random, 0);
      for (const SpecimenValues& one : conditions)
        p.push_back(difference_of_specimens(next, one).p);
      conditions.push_back(next);
    }
    unadjusted += std::ranges::min(p) < 0.05 ? 1 : 0;
    findings += std::ranges::min(adjusted_by_holm(p)) < 0.05 ? 1 : 0;
  }
  CHECK(unadjusted > 200);
  CHECK(findings <= 65);
}

// The map invents that share of the area; the person mistakes that share of the points.
struct Mistakes {
  double invented = 0, of_person = 0;
};

CountedSpecimen drawn_count(SplitMix64& random, double share, const Mistakes& wrong,
                            std::size_t points) {
  const double of_map = share + wrong.invented;
  CountedSpecimen made{{1 - of_map, of_map}, std::vector<CountedPoint>(points)};
  for (CountedPoint& point : made.points) {
    const double place = random.uniform();
    const bool is_mistaken = random.uniform() < wrong.of_person;
    point = {place < share + wrong.invented ? 1U : 0U, (place < share) != is_mistaken ? 1U : 0U};
  }
  return made;
}

TEST_CASE("a count corrects a model that errs in one condition, and gains from the model") {
  const std::size_t points = GENERATE(600U, 100U);
  const double error = GENERATE(0.0, 0.05);
  const bool varies = error > 0 && GENERATE(false, true);  // among the specimens
  CAPTURE(points, error, varies);
  SplitMix64 random(1);
  IntervalRecord corrected, by_points, by_maps;
  for (int i = 0; i < kStudies; ++i) {
    const std::array truth{drawn_condition(random, 0), drawn_condition(random, 1)};
    const std::size_t each = points / (truth[0].values.size() + truth[1].values.size());
    std::array<SpecimenValues, 2> both, counted, mapped;
    for (std::size_t c = 0; c < 2; ++c) {
      std::vector<CountedSpecimen> specimens;
      for (const double share : truth[c].values) {
        const double invented =
            c == 0 ? 0 : error * (varies ? 4 * std::pow(random.uniform(), 3) : 1);
        const CountedSpecimen& one =
            specimens.emplace_back(drawn_count(random, share, {.invented = invented}, each));
        mapped[c].values.push_back(one.mapped[1]);
        counted[c].values.push_back(
            static_cast<double>(std::ranges::count(one.points, 1U, &CountedPoint::named)) /
            static_cast<double>(each));
      }
      both[c] = corrected_by_points(specimens)[1];
    }
    corrected.add(both);
    by_points.add(counted);
    by_maps.add(mapped);
  }
  if (error > 0 && !varies) CHECK(by_maps.covered[2] < 700);
  CHECK(corrected.contradictions == 0);
  for (std::size_t i = 0; i < 3; ++i) {
    CHECK(corrected.covered[i] >= 930);
    CHECK(corrected.median_width(i) < by_points.median_width(i));
  }
}

TEST_CASE("a few wrong points leave the specimens near their truth") {
  SplitMix64 random(1);
  double all = 0, near = 0;
  for (int i = 0; i < kStudies; ++i) {
    const std::array truth{drawn_condition(random, 0), drawn_condition(random, 1)};
    const std::size_t each = 600 / (truth[0].values.size() + truth[1].values.size());
    for (const SpecimenValues& condition : truth) {
      std::vector<CountedSpecimen> specimens;
      specimens.reserve(condition.values.size());
      for (const double share : condition.values)
        specimens.push_back(drawn_count(random, share, {.of_person = 0.01}, each));
      const std::vector<double> found = corrected_by_points(specimens)[1].values;
      for (std::size_t k = 0; k < found.size(); ++k, ++all)
        near += std::abs(found[k] - condition.values[k]) <= 0.03 ? 1 : 0;
    }
  }
  CHECK(near / all >= 0.99);
}

TEST_CASE("one point erases no phase, but many show a specimen whose map alone is wrong") {
  SplitMix64 random(1);
  std::vector<CountedSpecimen> specimens(3, {{0.98, 0.02}, std::vector<CountedPoint>(10, {0, 0})});
  specimens[0].points[0] = {1, 0};
  for (const double share : std::vector(corrected_by_points(specimens)[1].values))
    CHECK(share > 0.015);
  specimens.assign(4, drawn_count(random, 0.2, {}, 70));
  specimens[0].points = {{0, 1}};
  CHECK(corrected_by_points(specimens)[1].values[0] == Approx(0.2).margin(0.01));
  specimens.clear();
  for (const double invented : {0.3, 0.0, 0.0, 0.0})
    specimens.push_back(drawn_count(random, 0.2, {.invented = invented}, 400));
  for (const double share : std::vector(corrected_by_points(specimens)[1].values))
    CHECK(share == Approx(0.2).margin(0.04));
}

TEST_CASE("too few or equal specimens get no interval of false precision") {
  CHECK_FALSE(mean_of_specimens({{0.1, 0.2, NAN}}).interval);
  CHECK_FALSE(mean_of_specimens({{0.1, 0.1, 0.1}}).interval);
  CHECK_FALSE(difference_of_specimens({{1, 2, 3}}, {{1, 2}}).interval);
  const std::vector<double> all{1, 1, 1};
  CHECK(mean_of_specimens({all, sampling_of_images(all, {50, 50, 50})}).interval.value().low ==
        Approx(std::cbrt(0.025)));
}

}  // namespace
}  // namespace frag::trainer::studies
