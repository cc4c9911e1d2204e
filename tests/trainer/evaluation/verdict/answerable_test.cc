// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/answerable.h"

#include <catch2/catch.hpp>

#include "tests/trainer/evaluation/verdict/simulated.h"

using namespace frag;
using namespace frag::trainer;

TEST_CASE("the answers that need no check reach their target on new items") {
  double answered = 0, right = 0;
  const Trial fresh = test::trial_of({100, 100, 100});
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    test::Clouds clouds(3, 0.45, seed);
    Trial trial = test::trial_of({40, 40, 40});
    const std::vector<test::Rows> models{test::fit_ridge(clouds.draw(trial.truth), trial, 0)};
    trial.probabilities = test::ridge_answers(clouds.draw(trial.truth), models, trial.folds, 6);
    const Answerable answerable = find_answerable(trial);
    const std::vector<float> answers =
        test::ridge_answers(clouds.draw(fresh.truth), models, fresh.folds, 6);
    const Probabilities rows(answers, 3);
    const std::vector<std::uint32_t> predicted = most_probable(rows);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (rows.row(i)[predicted[i]] < answerable.least_probability.value_or(2)) continue;
      ++answered;
      right += predicted[i] == fresh.truth[i] ? 1 : 0;
    }
  }
  CHECK(right / answered > 0.93);
  CHECK(answered > 20 * 100);
}

TEST_CASE("few groups prove no share, unless the target is lower") {
  Trial trial = test::trial_of({50, 50});
  trial.probabilities = test::answers_of(trial, 0);
  CHECK_THAT(format_verdict(judge(trial)), Catch::Contains("100 % of such images with 95 % right"));
  for (std::uint32_t& group : trial.groups) group /= 10;
  CHECK_FALSE(find_answerable(trial).least_probability);
  CHECK_THAT(format_verdict(judge(trial)), Catch::Contains("cannot tell which predictions"));
  trial.target_accuracy = 0.9;
  CHECK(find_answerable(trial).share == 1);
}

TEST_CASE("a test that is too small marks no answer, and one that shows many mistakes marks all") {
  const auto threshold = [](std::size_t per_class, std::size_t wrong_of_ten) {
    Trial trial = test::trial_of({per_class, per_class});
    trial.probabilities.clear();
    for (std::size_t i = 0; i < trial.size(); ++i) {
      const bool says_first = (trial.truth[i] == 0) != (i % 10 < wrong_of_ten);
      trial.probabilities.insert(trial.probabilities.end(),
                                 {says_first ? 0.75F : 0.25F, says_first ? 0.25F : 0.75F});
    }
    return probability_to_check(judge(trial));
  };
  CHECK_FALSE(threshold(6, 0));
  CHECK(threshold(50, 0) == 0.75);
  CHECK(threshold(50, 3) > 1);
}

TEST_CASE("weights carry the threshold, and earlier ones have none") {
  Trial trial = test::trial_of({20, 20});
  trial.probabilities = test::answers_of(trial, 0);
  Json figures = figures_of(judge(trial));
  const auto read = [&] { return verdict_of_figures(figures, trial.classes, "w").answerable; };
  CHECK(read().value_or(Answerable{}).least_probability);
  figures["answerable"]["least_probability"] = 2;
  CHECK_THROWS_AS(read(), Error);
  figures.erase("answerable");
  CHECK_FALSE(read());
}
