// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/point_count/point_count.h"

#include <algorithm>
#include <array>
#include <catch2/catch.hpp>

#include "libfrag/base/random.h"

using namespace frag;
using namespace frag::trainer;

namespace {

constexpr std::array kTruePhases{0.6, 0.37, 0.03};
using Answers = std::array<std::array<double, 3>, 3>;  // by true class

// The first has 97 % of the pixels right, but overrates the smallest phase by a half.
constexpr Answers kGoodModel{{{0.97, 0.015, 0.015}, {0.005, 0.97, 0.025}, {0.015, 0.015, 0.97}}};
constexpr Answers kRandomModel{{{0.3, 0.3, 0.4}, {0.3, 0.3, 0.4}, {0.3, 0.3, 0.4}}};
constexpr Answers kBlindModel{{{1, 0, 0}, {1, 0, 0}, {1, 0, 0}}};

std::uint32_t drawn_class(const std::array<double, 3>& shares, SplitMix64& random) {
  const double at = random.uniform();
  return at < shares[0] ? 0 : (at < shares[0] + shares[1] ? 1 : 2);
}

struct SimulatedCounts {
  std::array<double, 3> held{}, width{}, width_of_points{}, mean{};
  double narrowest = 1;
};

// With `hides_small`, the person cannot tell the points of the smallest phase.
SimulatedCounts simulate_counts(const Answers& model, bool hides_small = false) {
  constexpr int kCounts = 1000, kPoints = 200;
  std::array<double, 3> mapped{};
  for (std::size_t i = 0; i < 9; ++i) mapped[i % 3] += kTruePhases[i / 3] * model[i / 3][i % 3];
  SplitMix64 random(1);
  SimulatedCounts result;
  for (int count = 0; count < kCounts; ++count) {
    std::vector<CountedPoint> points(kPoints);
    for (CountedPoint& point : points) {
      const std::uint32_t truth = drawn_class(kTruePhases, random);
      point.predicted = drawn_class(model[truth], random);
      if (!hides_small || truth != 2) point.named = truth;
    }
    const std::vector<CountedShare> shares = count_shares(mapped, points);
    for (std::size_t c = 0; c < 3; ++c) {
      const auto [low, high] = shares[c].interval;
      result.held[c] += low <= kTruePhases[c] && kTruePhases[c] <= high ? 1.0 / kCounts : 0;
      result.width[c] += (high - low) / kCounts;
      result.width_of_points[c] += (shares[c].by_points.high - shares[c].by_points.low) / kCounts;
      result.mean[c] += shares[c].share / kCounts;
      result.narrowest = std::min(result.narrowest, high - low);
    }
  }
  return result;
}

}  // namespace

TEST_CASE("exact intervals are those of the tables", "[point_count]") {
  CHECK(exact_interval(0, 10).low == 0);
  CHECK(exact_interval(0, 10).high == Approx(0.3085).margin(1e-4));
  CHECK(exact_interval(5, 20).low == Approx(0.0866).margin(1e-4));
  CHECK(exact_interval(5, 20).high == Approx(0.4910).margin(1e-4));
  CHECK(exact_interval(5000, 10000).high == Approx(0.5098).margin(1e-4));
}

TEST_CASE("points divide each class of the map", "[point_count]") {
  const std::vector<CountedPoint> points{{0, 0}, {0, 0}, {0, 0}, {0, 1}, {1, 1}, {1, 0}};
  const std::vector<CountedShare> shares = count_shares(std::array{0.8, 0.15, 0.05}, points);
  CHECK(shares[0].share == Approx(0.8 * 0.75 + 0.15 * 0.5));
  CHECK(shares[1].share == Approx(0.8 * 0.25 + 0.15 * 0.5));
  CHECK(shares[2].share == Approx(0.05));
  CHECK(shares[2].interval.low == 0);
}

// docs/explanation/results.md has the figures that this prints with -s.
TEST_CASE("the interval of a count holds with any model", "[point_count]") {
  for (const Answers* model : {&kGoodModel, &kRandomModel, &kBlindModel}) {
    const SimulatedCounts counts = simulate_counts(*model);
    CHECK(counts.narrowest > 0.01);
    for (std::size_t c = 0; c < 3; ++c) {
      CHECK(counts.held[c] >= 0.93);
      CHECK(counts.mean[c] == Approx(kTruePhases[c]).margin(0.004));
    }
    CHECK(counts.width[0] / counts.width_of_points[0] < (model == &kGoodModel ? 0.6 : 1.2));
  }
}

TEST_CASE("it holds too if the person skips the points of one class", "[point_count]") {
  for (const double held : simulate_counts(kRandomModel, true).held) CHECK(held >= 0.93);
}
