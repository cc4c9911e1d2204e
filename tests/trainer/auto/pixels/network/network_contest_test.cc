// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/network/network_contest.h"

#include <catch2/catch.hpp>

using namespace frag::trainer;

namespace {

// Each image is a group, and has that many pixels of each of two classes.
Trial trial_with_mistakes(const std::vector<double>& wrong, double pixels = 100) {
  Trial trial;
  trial.target = Target::pixel;
  trial.classes = {"matrix", "pore"};
  for (const double mistakes : wrong) {
    trial.groups.push_back(static_cast<std::uint32_t>(trial.size()));
    trial.names.push_back(std::to_string(trial.size()));
    PixelCounts& counts = trial.maps.emplace_back(TestedMap{PixelCounts(2)}).counts;
    for (const std::size_t c : {0U, 1U}) {
      counts.add(c, c, pixels - mistakes);
      counts.add(c, 1 - c, mistakes);
    }
  }
  return trial;
}

}  // namespace

TEST_CASE("the classifier stays only with a lead on the images that both have mapped") {
  const Trial network = trial_with_mistakes({10, 10}), classifier = trial_with_mistakes({8, 8, 90});
  const NetworkContest contest(network, classifier, 0.01);
  CHECK(contest.ious().value().network == Approx(90.0 / 110));
  CHECK(contest.ious().value().classifier == Approx(92.0 / 108));
  CHECK(contest.classifier_stays());
  CHECK_FALSE(NetworkContest(network, classifier, 0.05).classifier_stays());
  CHECK_FALSE(NetworkContest(trial_with_mistakes({}), classifier, 0.01).classifier_stays());
}

TEST_CASE("the group that has decided for the network does not test it") {
  const NetworkContest contest(trial_with_mistakes({0, 10, 10}), trial_with_mistakes({30, 5, 5}),
                               0.01);
  REQUIRE_FALSE(contest.classifier_stays());
  Trial whole = trial_with_mistakes({0, 20, 20}, 200);
  CHECK(contest.make_fair(whole) == std::vector<std::string>{"0"});
  CHECK(whole.maps[0].counts.accuracy() == Approx(0.7));
  CHECK(whole.maps[0].counts.all() == Approx(400));
  CHECK_FALSE(whole.maps[0].is_complete());
  CHECK(whole.maps[1].counts.accuracy() == Approx(0.9));
}

TEST_CASE("one lucky window does not keep a classifier that is far worse elsewhere") {
  const Trial classifier = trial_with_mistakes({18, 21, 21, 21});
  NetworkContest contest(trial_with_mistakes({21}), classifier, 0.01);
  contest.add_unpaired(trial_with_mistakes({7, 7}), classifier);
  CHECK_FALSE(contest.classifier_stays());
  CHECK(contest.ious(0).value().network == Approx(93.0 / 107));
  contest.add_unpaired(trial_with_mistakes({20, 20}), classifier);
  CHECK(contest.classifier_stays());
}
