// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/estimate.h"

#include <catch2/catch.hpp>

#include "tests/trainer/evaluation/verdict/simulated.h"
#include "trainer/evaluation/metrics/scores.h"

using namespace frag;
using namespace frag::trainer;

TEST_CASE("Wilson's interval equals a published one") {
  const Interval interval = wilson_interval(81.0 / 263, 263);  // Newcombe 1998
  CHECK(interval.low == Approx(0.2553).margin(1e-4));
  CHECK(interval.high == Approx(0.3662).margin(1e-4));
}

TEST_CASE("unequal classes and groups lower the effective count") {
  Trial trial = test::trial_of({95, 5});
  const Estimate perfect = estimate_accuracy(trial, trial.truth, false);
  CHECK(perfect.value == 1);
  CHECK(perfect.effective_count == Approx(19));
  CHECK(perfect.interval.low == Approx(0.832).margin(1e-3));
  CHECK(estimate_accuracy(trial, std::vector<std::uint32_t>(100), false).value == Approx(0.5));

  trial = test::trial_of({100, 100});
  for (std::uint32_t& group : trial.groups) group /= 10;
  CHECK(estimate_accuracy(trial, trial.truth, false).effective_count == Approx(20));
  std::vector<std::uint32_t> whole_groups = trial.truth, scattered = trial.truth;
  std::fill_n(whole_groups.begin(), 40, 1);
  for (std::size_t i = 0; i < 200; i += 5) scattered[i] = 1 - scattered[i];
  CHECK(estimate_accuracy(trial, whole_groups, false).effective_count == Approx(20));
  CHECK(estimate_accuracy(trial, scattered, false).effective_count > 100);
}

TEST_CASE("the interval of a cross-validation holds the accuracy on new items") {
  const std::size_t classes = GENERATE(2, 8), each = GENERATE(6, 10);
  const double spread = GENERATE(0.4, 0.7, 1.0);
  test::Clouds clouds(classes, spread, 1);
  const Trial others = test::trial_of(std::vector(classes, 500 / classes));
  const test::Rows other_features = clouds.draw(others.truth);
  int held = 0;
  for (int draw = 0; draw < 40; ++draw) {
    Trial trial = test::trial_of(std::vector(classes, each));
    const test::Rows features = clouds.draw(trial.truth);
    test::cross_validate(features, trial);
    const Estimate estimate = judge(trial).accuracy.value_or(Estimate{});
    const std::vector<float> answers =
        test::ridge_answers(other_features, {test::fit_ridge(features, trial, 5)}, others.folds, 1);
    const double real = accuracy_of(others.truth, most_probable(Probabilities(answers, classes)));
    held += estimate.interval.low <= real && real <= estimate.interval.high ? 1 : 0;
    const Interval plain = wilson_interval(estimate.value, static_cast<double>(classes * each));
    CHECK(estimate.interval.high - estimate.interval.low <= 1.5 * (plain.high - plain.low));
  }
  CAPTURE(classes, each, spread);
  CHECK(held >= 34);
}

TEST_CASE("labels that mean nothing are no better than chance") {
  using Sizes = std::vector<std::size_t>;
  const Sizes sizes = GENERATE(Sizes{50, 50}, Sizes{95, 5}, Sizes(8, 10));
  test::Clouds clouds(sizes.size(), 0, 2);
  int said = 0;
  for (int draw = 0; draw < 20; ++draw) {
    Trial trial = test::trial_of(sizes);
    test::cross_validate(clouds.draw(trial.truth), trial);
    const Verdict verdict = judge(trial);
    const bool is_small = sizes.back() == 5 && verdict.warns_of("small_test");
    said += verdict.no_better_than_chance || is_small ? 1 : 0;
  }
  CHECK(said >= 17);
}
