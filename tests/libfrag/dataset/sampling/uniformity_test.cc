// SPDX-License-Identifier: Apache-2.0
//
// Every fragment is equally likely, whatever varies: a chi-square test over 10^6 drawn fragments
// each. Seeded, so the outcome never changes.
#include <catch2/catch.hpp>
#include <functional>
#include <span>
#include <vector>

#include "libfrag/dataset/sampling/sampler.h"

using namespace frag;

namespace {

constexpr std::uint64_t kDraws = 500'000;  // of two fragments, one per class
constexpr std::uint64_t kFew = 60, kMany = 300;

// Fragments 0 to 59 belong to a class whose permutation is a table, 60 to 359 to one whose
// permutation is a network; each class has two runs.
Sampler sampler_of_two() {
  return Sampler({"few", "many"}, {{"train", {{{0, 20}, {20, 40}}, {{60, 100}, {160, 200}}}}});
}

// Deviation from equal hits: the sum of squared differences divided by the expected number.
double chi_square(std::span<const std::uint64_t> hits, std::uint64_t draws) {
  const double expected = static_cast<double>(draws) / static_cast<double>(hits.size());
  double sum = 0;
  for (const std::uint64_t count : hits) {
    const double off = static_cast<double>(count) - expected;
    sum += off * off / expected;
  }
  return sum;
}

// Exceeded once in 1,000, with 59 and with 299 degrees of freedom.
constexpr double kMostOfFew = 98.4, kMostOfMany = 379;

// Draws one fragment of each class per spec; `vary` changes `start` for each draw.
void check_uniform(const SampleSpec& start,
                   const std::function<void(SampleSpec&, std::uint64_t)>& vary) {
  const Sampler sampler = sampler_of_two();
  std::vector<std::uint64_t> hits(kFew + kMany, 0);
  SampleSpec spec = start;
  spec.count = 2;
  for (std::uint64_t i = 0; i < kDraws; ++i) {
    vary(spec, i);
    const SampleList list = sampler.draw(spec);
    ++hits[list.at(0)];
    ++hits[list.at(1)];
  }
  const std::span<const std::uint64_t> all = hits;
  CHECK(chi_square(all.first(kFew), kDraws) < kMostOfFew);
  CHECK(chi_square(all.subspan(kFew), kDraws) < kMostOfMany);
}

}  // namespace

TEST_CASE("random draws are uniform over seeds") {
  check_uniform({}, [](SampleSpec& spec, std::uint64_t i) { spec.seed = i; });
}

TEST_CASE("random draws are uniform over rounds and parts") {
  SampleSpec spec;
  spec.parts = 10;
  check_uniform(spec, [](SampleSpec& one, std::uint64_t i) {
    one.part = i % 10;
    one.round = i / 10;
  });
}

TEST_CASE("the first fragment of a dynamic part is uniform over rounds") {
  SampleSpec spec;
  spec.policy = SamplePolicy::changing_parts;
  spec.part = 3;
  spec.parts = 7;
  check_uniform(spec, [](SampleSpec& one, std::uint64_t i) { one.round = i; });
}

TEST_CASE("the first fragment of a hybrid window is uniform over seeds") {
  SampleSpec spec;
  spec.policy = SamplePolicy::hybrid;
  spec.parts = 2;
  spec.round = 11;
  check_uniform(spec, [](SampleSpec& one, std::uint64_t i) { one.seed = i; });
}

TEST_CASE("the fragments outside a holdout are uniform over its draws") {
  // If the two runs of a class are two groups, every fragment has the same chance.
  const Sampler sampler({"a"}, {{"train", {{{0, 30, {}, 0}, {30, 30, {}, 1}}}}});
  std::vector<std::uint64_t> hits(60, 0);
  SampleSpec spec;
  spec.count = 1;
  spec.holdout = 500;
  constexpr std::uint64_t kRounds = 1'000'000;
  for (spec.round = 0; spec.round < kRounds; ++spec.round) {
    spec.holdout_round = spec.round;
    ++hits[sampler.draw(spec).at(0)];
  }
  CHECK(chi_square(hits, kRounds) < kMostOfFew);
}
