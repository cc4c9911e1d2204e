// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/training/joining.h"

#include <catch2/catch.hpp>

#include "libfrag/base/random.h"
#include "trainer/nn/network.h"

namespace frag::trainer {
namespace {

// Two judges of three classes, with independent noise. A skill of 0 is guessing.
Joining join_judges(double skill_of_network, std::uint64_t seed) {
  constexpr std::uint32_t kItems = 600, kClasses = 3;
  SplitMix64 random(seed);
  Labels labels{kClasses, {}, false};
  std::vector<std::uint32_t> groups;
  TwoAnswers answers;
  for (std::uint32_t item = 0; item < kItems; ++item) {
    groups.push_back(item);
    labels.of_items.push_back(item % kClasses);
    for (std::uint32_t c = 0; c < kClasses; ++c) {
      const auto logit = [&](double skill) {
        return static_cast<float>((c == item % kClasses ? skill : 0) + 4 * random.uniform());
      };
      answers.of_heads.push_back(logit(1.5));
      answers.of_network.push_back(logit(skill_of_network));
    }
  }
  answers.of_heads = softmax(answers.of_heads, kClasses);
  return fit_joining(answers, labels, all_rows(kItems), groups);
}

}  // namespace

TEST_CASE("a network that knows something else joins the heads") {
  const Joining joining = join_judges(1.5, 1);
  CHECK(joining.is_better);
  CHECK(joining.accuracy > joining.accuracy_of_heads + 0.05);
  CHECK(joining.network / joining.heads == Approx(1).margin(0.5));
}

TEST_CASE("a network that guesses is dropped") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) CHECK_FALSE(join_judges(0, seed).is_better);
}

}  // namespace frag::trainer
