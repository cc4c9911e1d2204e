// SPDX-License-Identifier: Apache-2.0
#include "trainer/federated/statistics/tally.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cmath>

#include "trainer/evaluation/verdict/verdict.h"

namespace frag::trainer {
namespace {

// Adds items in groups of their own, for which the joint model and the site's own answer so.
void add_items(SiteTest& test, int count, std::uint32_t truth, std::uint32_t joint,
               std::uint32_t alone) {
  for (int i = 0; i < count; ++i) {
    test.truth.push_back(truth);
    test.groups.push_back(static_cast<std::uint32_t>(test.groups.size()));
    for (std::uint32_t c = 0; c < test.classes; ++c) {
      test.joint.push_back(c == joint ? 1 : c == truth ? 1e-3F : 0);
      test.alone.push_back(c == alone ? 1 : 0);
    }
  }
}

}  // namespace

TEST_CASE("tallies of sites add up to the verdict and the temperature of all") {
  SiteTest one{.classes = 2}, other{.classes = 2};
  add_items(one, 90, 0, 0, 0);
  add_items(one, 10, 0, 1, 0);
  add_items(other, 14, 1, 1, 1);
  add_items(other, 6, 1, 0, 1);
  std::vector<std::int64_t> total = tally_of(one);
  std::ranges::transform(total, tally_of(other), total.begin(), std::plus());
  const Verdict verdict = verdict_of_tally(total, {"a", "b"}, "image", true);
  CHECK(verdict.accuracy.value().value == Approx(0.8));
  CHECK(verdict.groups == 120);
  CHECK(verdict.classes[1].mistakes.at(0).count == 6);
  CHECK_THAT(format_verdict(verdict), !Catch::Contains("label"));
  // A margin of 1 must become odds of 4.
  CHECK(temperature_of_tally(total, 2).value_or(0) == Approx(1 / std::log(4)).epsilon(0.1));

  total[0] = -1;
  CHECK_THROWS_AS(verdict_of_tally(total, {"a", "b"}, "image", true), Error);
}

TEST_CASE("a site that tests nothing says nothing") {
  SiteTest test{.classes = 2};
  add_items(test, 4, 0, 0, 0);
  add_items(test, 5, 1, 1, 1);
  CHECK(above_floor(test, 5).truth == std::vector<std::uint32_t>(5, 1));
  const SiteTest none = above_floor(test, 6);
  CHECK(tally_of(none) == std::vector<std::int64_t>(tally_length(2)));
  CHECK(!verdict_of_tally(tally_of(none), {"a", "b"}, "image", true).accuracy);
  CHECK(to_json(score_of(none, {true, true}, true)).empty());
}

TEST_CASE("the joint model is compared with a site's own among that site's classes") {
  SiteTest test{.classes = 3};
  add_items(test, 20, 1, 0, 1);
  add_items(test, 10, 2, 2, 2);
  add_items(test, 10, 2, 2, 1);
  const SiteScore score =
      site_score_from_json(to_json(score_of(test, {false, true, true}, true)), "site").value();
  CHECK(score.accuracy == Approx(0.5));
  const SiteScore::Comparison comparison = score.comparison.value();
  CHECK(comparison.joint == Approx(1));
  CHECK(comparison.alone == Approx(0.75));
  CHECK(comparison.word() == std::string("better"));
}

}  // namespace frag::trainer
