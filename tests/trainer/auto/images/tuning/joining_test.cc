// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/tuning/joining.h"

#include <catch2/catch.hpp>

#include "libfrag/base/random.h"
#include "trainer/nn/network.h"

#include <algorithm>
#include <cmath>

namespace frag::trainer {
namespace {

// Two judges of three classes, with independent noise. A skill of 0 is guessing.
struct Judges {
  TwoAnswers answers;
  Labels labels;
  std::vector<std::uint32_t> groups;

  Joining join() const { return fit_joining(answers, labels, all_rows(groups.size()), groups); }
};

Judges judges(double skill_of_network, std::uint64_t seed) {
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
  answers.rarities = {0, 0, 2};
  return {answers, labels, groups};
}

}  // namespace

TEST_CASE("a network that knows something else joins the heads") {
  const Joining joining = judges(1.5, 1).join();
  CHECK(joining.is_better);
  CHECK(joining.accuracy > joining.accuracy_of_heads + 0.05);
  CHECK(joining.network / joining.heads == Approx(1).margin(0.5));
}

TEST_CASE("a network that neglects a rare class is corrected") {
  Judges all = judges(1.5, 1);
  const Joining fair = all.join();
  CHECK(fair.rarity < 0.11);
  for (std::size_t i = 2; i < all.answers.of_network.size(); i += 3) all.answers.of_network[i] -= 1;
  const Joining corrected = all.join();
  CHECK(2 * corrected.rarity / corrected.network == Approx(1).margin(0.35));
  CHECK(corrected.accuracy == Approx(fair.accuracy).margin(0.02));
}

TEST_CASE("the rarity of a class is counted in the rows that have trained") {
  const Labels labels{4, {0, 0, 0, 0, 1, 1, 2, 3}, false};
  CHECK_THAT(rarities_in(labels, all_rows(7)),
             Catch::Matchers::Approx(std::vector{0.0F, std::log(2.0F), std::log(4.0F), 0.0F}));
}

TEST_CASE("a network that guesses is nearly always dropped") {
  int kept = 0;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) kept += judges(0, seed).join().is_better ? 1 : 0;
  CHECK(kept <= 3);
}

TEST_CASE("the answers for the verdict do not depend on their own labels") {
  Judges all = judges(1.5, 1);
  std::vector<std::uint32_t> parts;
  parts.reserve(all.groups.size());
  for (const std::uint32_t group : all.groups) parts.push_back(group / 120);
  const auto answers = [&] {
    return cross_fit_joining(all.answers, all.labels, all_rows(parts.size()), all.groups, parts);
  };
  const std::vector<float> before = answers();
  std::reverse(all.labels.of_items.begin(), all.labels.of_items.begin() + 120);
  const std::vector<float> after = answers();
  CHECK(before != all.answers.of_heads);
  CHECK(std::ranges::mismatch(before, after).in1 - before.begin() == 360);
}

}  // namespace frag::trainer
