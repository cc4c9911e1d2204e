// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/cohesion.h"

#include <catch2/catch.hpp>
#include <cmath>

#include "tests/libfrag/similarity/drawn_appearance.h"
#include "tests/support/support.h"

using namespace frag;

namespace {

// Two very different strata, in which the groups explain this share of the variance.
std::vector<GroupMember> members_with(float share, std::uint32_t groups, std::uint32_t size,
                                      std::uint64_t seed) {
  std::vector<GroupMember> members;
  for (std::uint32_t i = 0; i < groups * size; ++i) {
    GroupMember one{i / size % 2, i / size};
    add_to(one.appearance, test::drawn_appearance({seed, 0, one.stratum}), 5);
    add_to(one.appearance, test::drawn_appearance({seed, 1, one.group}), std::sqrt(share));
    add_to(one.appearance, test::drawn_appearance({seed, 2, i}), std::sqrt(1 - share));
    members.push_back(one);
  }
  return members;
}

}  // namespace

TEST_CASE("the correlation is the share of variance between groups, also in a sample") {
  const Cohesion cohesion = cohesion_of(members_with(0.4F, GENERATE(60U, 1000U), 3, 1), 0.001);
  CHECK(cohesion.is_significant);
  CHECK(std::abs(cohesion.correlation - 0.4) < 0.03);
}

TEST_CASE("random groups are significant as often as the level says") {
  int significant = 0;
  for (std::uint64_t seed = 0; seed < 400; ++seed)
    significant += cohesion_of(members_with(0, 8, 3, seed), 0.1).is_significant ? 1 : 0;
  CHECK(std::abs(significant - 40) < 20);  // over three standard deviations
}

TEST_CASE("groups that chance could easily have formed are not significant") {
  CHECK_FALSE(cohesion_of(members_with(0.9F, 4, 2, 1), 0.01).is_significant);  // 1 of 9 ways
  CHECK_FALSE(cohesion_of(members_with(0.9F, 2, 20, 1), 0.01).is_significant);
  CHECK_FALSE(cohesion_of(members_with(0.9F, 20, 1, 1), 0.01).is_significant);
  CHECK_FALSE(cohesion_of({}, 0.01).is_significant);
}

TEST_CASE("every kind of image has an appearance of finite numbers") {
  const int width = GENERATE(1, 700), channels = GENERATE(1, 3, 5), bits = GENERATE(8, 16);
  for (const float number : appearance_of(test::noise_image(width, 2, channels, 1, bits)))
    REQUIRE(std::isfinite(number));
}
