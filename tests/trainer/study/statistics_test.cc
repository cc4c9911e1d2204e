// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/statistics.h"

#include <algorithm>
#include <array>
#include <catch2/catch.hpp>
#include <numbers>

#include "libfrag/base/random.h"

namespace frag::trainer::studies {
namespace {

constexpr int kStudies = 1000;
constexpr std::array kTrueShares{0.30, 0.36}, kSpreadOfSpecimens{0.02, 0.04};

double normal_of(SplitMix64& random) {
  const double radius = std::sqrt(-2 * std::log1p(-random.uniform()));
  return radius * std::cos(2 * std::numbers::pi * random.uniform());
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
      widths[i].push_back(ends.high - ends.low);
    }
  }

  double median_width(std::size_t i) {
    std::ranges::sort(widths[i]);
    return widths[i][kStudies / 2];
  }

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

TEST_CASE("a count corrects a model that errs in one condition, and gains from the model") {
  const std::size_t points = GENERATE(1000U, 100U);
  SplitMix64 random(1);
  IntervalRecord corrected, by_points, by_maps;
  for (int i = 0; i < kStudies; ++i) {
    const std::array truth{drawn_condition(random, 0), drawn_condition(random, 1)};
    const std::size_t each = points / (truth[0].values.size() + truth[1].values.size());
    std::array<SpecimenValues, 2> both, counted, mapped;
    for (std::size_t c = 0; c < 2; ++c) {
      const double missed = 0.01, invented = c == 0 ? 0.01 : 0.06;
      std::vector<CountedSpecimen> specimens;
      for (const double share : truth[c].values) {
        const double of_map = mapped[c].values.emplace_back(share - missed + invented);
        specimens.push_back({{1 - of_map, of_map}, std::vector<CountedPoint>(each)});
        double& hits = counted[c].values.emplace_back();
        for (CountedPoint& point : specimens.back().points) {
          const double place = random.uniform();
          point = {place > missed && place < share + invented ? 1U : 0U, place < share ? 1U : 0U};
          hits += place < share ? 1 / static_cast<double>(each) : 0;
        }
      }
      both[c] = corrected_by_points(specimens)[1];
    }
    corrected.add(both);
    by_points.add(counted);
    by_maps.add(mapped);
  }
  CHECK(by_maps.covered[2] < 700);
  for (std::size_t i = 0; i < 3; ++i) {
    CHECK(corrected.covered[i] >= 930);
    CHECK(corrected.median_width(i) < by_points.median_width(i));
  }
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
