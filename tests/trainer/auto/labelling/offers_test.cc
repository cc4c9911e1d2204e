// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/labelling/offers.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <set>

#include "libfrag/base/random.h"
#include "trainer/model/heads/fitting.h"

namespace frag::trainer {
namespace {

// Item i is of class i % classes, which moves every feature of that number.
Bags blobs(std::size_t items, std::size_t width, std::size_t classes) {
  Bags bags(width);
  SplitMix64 random(1);
  for (std::size_t i = 0; i < items; ++i) {
    std::vector<float> row(width);
    for (std::size_t k = 0; k < width; ++k)
      row[k] = static_cast<float>(random.uniform()) + (k % classes == i % classes ? 2.0F : 0.0F);
    bags.add(row);
  }
  return bags;
}

}  // namespace

TEST_CASE("the random sample follows the images, not their order or other labels") {
  std::vector<std::string> digests(80);
  for (std::size_t i = 0; i < digests.size(); ++i) digests[i] = std::to_string(i);
  std::vector<bool> barred(digests.size());
  const ItemRows sample = random_sample(digests, barred, 1);
  REQUIRE(sample.size() == 20);
  CHECK(sample != random_sample(digests, barred, 2));
  for (const std::uint32_t row : all_rows(80)) barred[row] = std::ranges::count(sample, row) == 0;
  CHECK(random_sample(digests, barred, 1) == sample);
  std::ranges::reverse(digests);
  CHECK(random_sample(digests, std::vector<bool>(80), 1).front() == 79 - sample.front());
}

TEST_CASE("clusters without a label are offered first, and then take turns") {
  const Clusters clusters{{0, 0, 0, 1, 1, 2}, {3, 1, 2, 5, 4, 0}};
  CHECK(varied_rows(clusters, {0, 1, 2, 3, 4}, {5}) == ItemRows{1, 4});
  CHECK(varied_rows(clusters, {1, 2, 3, 5}, {0}) == ItemRows{3, 5});
  const std::vector<float> margins{0.1F, 0.2F, 0.3F, 0.5F, 0.4F, 0.9F};
  CHECK(in_turns(clusters, all_rows(6), margins) == ItemRows{0, 4, 5, 1, 3, 2});
}

TEST_CASE("a feature space gives the head of all features, also beyond its components") {
  constexpr std::uint32_t kClasses = 3;
  const auto [items, width] =
      GENERATE(table<std::size_t, std::size_t>({{30, 12}, {30, 600}, {540, 600}}));
  const Bags bags = blobs(items, width, kClasses);
  const FeatureSpace space({&bags, 1}, items);
  Labels labels{kClasses, {}};
  for (const std::uint32_t i : all_rows(items)) labels.of_items.push_back(i % kClasses);
  const std::vector<float> scores = space.scores(labels, all_rows(items));
  const LinearHead head =
      fit_ridge(labels.examples(bags, all_rows(items)), std::array{0.1}).front();
  std::vector<float> wanted;
  for (std::size_t i = 0; i < items; ++i) head.apply(bags.mean(i), wanted);
  for (float& score : wanted) score -= 1.0F / kClasses;
  CHECK_THAT(scores, Catch::Matchers::Approx(wanted).margin(0.01F));

  const Clusters clusters = space.clusters(6, 1);
  std::set<std::pair<std::uint32_t, std::uint32_t>> pairs;
  for (std::size_t i = 0; i < items; ++i) pairs.emplace(clusters.of_items[i], i % kClasses);
  CHECK(pairs.size() == std::set(clusters.of_items.begin(), clusters.of_items.end()).size());
}

}  // namespace frag::trainer
