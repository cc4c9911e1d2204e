// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/heads/familiarity.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "libfrag/base/random.h"

using namespace frag;
using namespace frag::trainer;

namespace {

using FeatureRows = std::vector<std::vector<float>>;

// Features that rise and fall together, with some noise. `sign` is that of every second one.
FeatureRows correlated_rows(std::size_t count, std::uint64_t seed, double sign = 1) {
  SplitMix64 random(seed);
  FeatureRows rows(count);
  for (std::vector<float>& row : rows) {
    const double common = random.below(2) == 0 ? -1 : 1;
    for (int i = 0; i < 200; ++i)
      row.push_back(static_cast<float>(common * (i % 2 == 0 ? 1 : sign) + random.uniform()));
  }
  return rows;
}

// Each row is a group of `copies` examples.
std::optional<Familiarity> familiar_with(const FeatureRows& rows, std::size_t copies = 1) {
  Examples examples{.classes = 1, .width = rows.front().size()};
  std::vector<std::uint32_t> folds;
  for (std::uint32_t i = 0; i < rows.size(); ++i) {
    examples.features.insert(examples.features.end(), copies, rows[i]);
    folds.insert(folds.end(), copies, i % 10);
  }
  examples.targets.resize(folds.size());
  return fit_familiarity(examples, folds);
}

}  // namespace

TEST_CASE("few new groups are unfamiliar, and all whose features go together otherwise") {
  const std::size_t copies = GENERATE(1, 3);
  const Familiarity known = familiar_with(correlated_rows(80, 1), copies).value_or(Familiarity{});
  const auto is_unfamiliar = [&](const std::vector<float>& row) { return known.distance(row) > 1; };
  const auto own = std::ranges::count_if(correlated_rows(1000, 2), is_unfamiliar);
  CHECK(own > 0);
  CHECK(own < 100);
  CHECK(std::ranges::all_of(correlated_rows(100, 3, -1), is_unfamiliar));
  CHECK(known.directions.size() <= 20 * copies * known.mean.size());
}

TEST_CASE("few or equal examples do not show what is familiar") {
  CHECK_FALSE(familiar_with(correlated_rows(7, 1)));
  CHECK_FALSE(familiar_with(correlated_rows(1, 1), 50));
  CHECK_FALSE(familiar_with(FeatureRows(20, correlated_rows(1, 1).front())));
}

TEST_CASE("the score of a known change finds what the distance misses, and invents none") {
  const float change = GENERATE(0.0F, 0.1F);
  const auto changed = [change](FeatureRows rows) {
    for (std::vector<float>& row : rows) {
      for (std::size_t i = 0; i < row.size(); ++i) row[i] += i % 2 == 0 ? change : -change;
    }
    return rows;
  };
  const FeatureRows usual = correlated_rows(200, 1), other = changed(correlated_rows(200, 2));
  std::vector<std::uint32_t> folds, images;
  for (std::uint32_t i = 0; i < usual.size(); ++i) folds.push_back(images.emplace_back(i / 10) % 5);
  Examples examples{.classes = 1, .width = 200}, of_change = examples;
  examples.features.assign(usual.begin(), usual.end());
  of_change.features.assign(other.begin(), other.end());
  const LinearHead score = fit_score_of_change(examples, folds, images, of_change, folds).value();
  const auto marked = [&](const FeatureRows& rows) {
    std::vector<float> scores;
    for (const std::vector<float>& row : rows) score.apply(row, scores);
    return std::ranges::count_if(scores, [](float one) { return one > 1; });
  };
  CHECK(marked(correlated_rows(200, 3)) < 24);
  if (change == 0) return;
  const FeatureRows fresh = changed(correlated_rows(200, 4));
  const Familiarity known = familiar_with(usual).value();
  CHECK(marked(fresh) > 180);
  CHECK(std::ranges::count_if(fresh, [&](const auto& row) { return known.distance(row) > 1; }) <
        140);
}
