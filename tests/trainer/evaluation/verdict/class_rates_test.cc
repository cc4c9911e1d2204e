// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/class_rates.h"

#include <catch2/catch.hpp>
#include <cmath>
#include <numbers>

#include "libfrag/base/random.h"
#include "tests/support/support.h"
#include "tests/trainer/evaluation/verdict/simulated.h"
#include "trainer/evaluation/verdict/verdict.h"

using namespace frag;
using namespace frag::trainer;

namespace {

// Scores are normal, and those of class 1 lie `apart` deviations higher. Half of their variance is
// common to the `each` items of a group.
Trial ranked_trial(std::uint32_t groups, std::uint32_t each, double apart, SplitMix64& random) {
  const auto normal = [&] {
    const double radius = std::sqrt(-2 * std::log(1 - random.uniform()));
    return radius * std::cos(2 * std::numbers::pi * random.uniform());
  };
  Trial trial;
  trial.classes = {"well", "ill"};
  for (std::uint32_t group = 0; group < groups; ++group) {
    const double common = normal();
    for (std::uint32_t i = 0; i < each; ++i) {
      const double score = (common + normal()) / std::numbers::sqrt2 + apart * (group % 2 - 0.5);
      const auto ill = static_cast<float>(1 / (1 + std::exp(-score)));
      trial.probabilities.insert(trial.probabilities.end(), {1 - ill, ill});
      trial.truth.push_back(group % 2);
      trial.groups.push_back(group);
    }
  }
  return trial;
}

}  // namespace

TEST_CASE("the interval of an area holds the true one, also if items come in groups") {
  const std::uint32_t each = GENERATE(1U, 8U);
  const double apart = GENERATE(1.0, 3.0), truth = (1 + std::erf(apart / 2)) / 2;
  SplitMix64 random(each);
  int held = 0;
  double width = 0;
  for (int draw = 0; draw < 200; ++draw) {
    const Interval interval = area_under_curve(ranked_trial(20, each, apart, random), 1).interval;
    held += interval.low <= truth && truth <= interval.high ? 1 : 0;
    width += (interval.high - interval.low) / 200;
  }
  CHECK(held >= 184);
  CHECK(width < 0.45);
}

TEST_CASE("a curve runs from corner to corner, and encloses the area") {
  SplitMix64 random(1);
  const Trial trial = ranked_trial(10, 4, 1, random);
  const std::vector<Rates> curve = roc_curve(trial, 1, 100);
  double area = 0;
  for (std::size_t i = 1; i < curve.size(); ++i) {
    area += (curve[i - 1].specificity.value - curve[i].specificity.value) *
            (curve[i - 1].sensitivity.value + curve[i].sensitivity.value) / 2;
  }
  CHECK(area == Approx(area_under_curve(trial, 1).value));
  const std::vector<Rates> coarse = roc_curve(trial, 1, 5);
  CHECK(coarse.size() == 5);
  CHECK(coarse.front().sensitivity.value == 0);
  CHECK(coarse.back().specificity.value == 0);
}

TEST_CASE("weights carry the figures of a verdict, but none of its names") {
  Trial trial = test::trial_of({20, 20, 0});
  trial.probabilities = test::answers_of(trial, 5);
  trial.columns = {{"scanner", {}}};
  for (const std::uint32_t label : trial.truth)
    trial.columns[0].values.emplace_back(label == 0 ? "Zeiss" : "Leica");
  const Verdict verdict = judge(trial);
  REQUIRE_THAT(to_json(verdict).dump(), Catch::Contains("scanner") && Catch::Contains(".png"));
  Json figures = figures_of(verdict);
  for (const char* name : {"scanner", "Zeiss", ".png"})
    CHECK_THAT(figures.dump(), !Catch::Contains(name));
  CHECK(figures_of(verdict_of_figures(figures, trial.classes, "weights")) == figures);
  figures["classes"][0]["mistaken_for"][0]["items"] = 21;
  CHECK(test::error_of([&] { verdict_of_figures(figures, trial.classes, "weights"); }).code() ==
        Errc::bad_input);
}
