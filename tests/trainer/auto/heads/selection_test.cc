// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/heads/selection.h"

#include <algorithm>
#include <array>
#include <catch2/catch.hpp>
#include <memory>

#include "libfrag/base/random.h"
#include "trainer/auto/encoder/eight_bits.h"
#include "trainer/evaluation/metrics/probabilities.h"
#include "trainer/evaluation/metrics/scores.h"
#include "trainer/model/heads/fitting.h"

using namespace frag;
using namespace frag::trainer;

namespace {

constexpr std::size_t kFeatures = 40;

// Noise of the deviation 1; in `marked` of an item's views, the feature of its class is higher.
struct Signal {
  std::size_t views = 1, marked = 1;
  float strength = 0;
};

LearningSet noisy_set(const std::vector<std::uint32_t>& counts,
                      const std::vector<Signal>& signals) {
  LearningSet set{.scales = std::vector(signals.size(), Bags(kFeatures)),
                  .roles = {ScaleRole::given, ScaleRole::usual, ScaleRole::extra},
                  .labels = {counts.size(), {}},
                  .groups = {},
                  .folds = {}};
  set.roles.resize(signals.size());
  SplitMix64 random(1);
  for (std::uint32_t label = 0; label < counts.size(); ++label) {
    for (std::uint32_t i = 0; i < counts[label]; ++i) {
      set.groups.push_back(static_cast<std::uint32_t>(set.groups.size()));
      set.folds.push_back(i % 5);
      set.labels.of_items.push_back(label);
      for (std::size_t s = 0; s < signals.size(); ++s) {
        std::vector<float> views(signals[s].views * kFeatures);
        for (float& one : views) one = static_cast<float>((random.uniform() - 0.5) * 3.46 + 7);
        for (std::size_t k = 0; k < signals[s].marked; ++k)
          views[(i + k) % signals[s].views * kFeatures + label] += signals[s].strength;
        set.scales[s].add(views);
      }
    }
  }
  return set;
}

ItemRows all_of(const LearningSet& set) {
  return all_rows(set.folds.size());
}

Measures measured(const LearningSet& set, const std::vector<float>& probabilities) {
  const std::size_t classes = set.labels.classes;
  return measure(set.labels.of_items, most_probable(Probabilities(probabilities, classes)),
                 classes);
}

OuterFolds outer_folds(LearningSet set) {
  return measure_choice(set, [] {});
}

HeadChoice choice_for(LearningSet set) {
  return choose_heads(set, all_of(set));
}

// The same set, whose bags are empty until it asks for them.
LearningSet on_demand(LearningSet set) {
  const auto all = std::make_shared<std::vector<Bags>>(set.scales);
  set.scales.assign(all->size(), Bags(kFeatures));
  set.embed = [all](const ScaleList& scales, const ItemRows& rows, std::vector<Bags>& bags) {
    for (const std::size_t scale : scales) {
      for (const std::uint32_t row : rows) bags[scale].set(row, (*all)[scale].views(row));
    }
  };
  return set;
}

// The number of items that each scale has, once a choice is made and measured.
std::vector<std::size_t> computed_for(const LearningSet& complete) {
  LearningSet set = on_demand(complete);
  choose_heads(set, all_of(set));
  CHECK(measure_choice(set, [] {}).probabilities == outer_folds(complete).probabilities);
  std::vector<std::size_t> counts;
  counts.reserve(set.scales.size());
  for (const Bags& bags : set.scales)
    counts.push_back(rows_where(all_of(set), [&](auto row) { return bags.has(row); }).size());
  return counts;
}

}  // namespace

TEST_CASE("ridge regression solves its equations, with fewer or more items than features") {
  const std::uint32_t count = GENERATE(6U, 60U);
  const LearningSet set = noisy_set({count, count}, {{.strength = 2}});
  const Bags& bags = set.scales[0];
  const ViewHead head{fit_ridge(set.labels.examples(bags, all_of(set)), std::array{0.5})[0]};
  // At the minimum, the gradient of the squared errors cancels that of the penalty.
  for (std::size_t feature = 0; feature < kFeatures; feature += 13) {
    double mean = 0, variance = 0, gradient = 0;
    for (const std::uint32_t row : all_of(set)) mean += bags.mean(row)[feature] / (2.0 * count);
    for (const std::uint32_t row : all_of(set)) {
      const double centred = bags.mean(row)[feature] - mean;
      variance += centred * centred / (2.0 * count);
      const double target = set.labels.of_items[row] == 0 ? 1 : 0;
      gradient += centred * (target - apply_head(head, bags.mean(row)).logits[0]);
    }
    CHECK(gradient ==
          Approx(0.5 * kFeatures * variance * head.classes.weight[feature]).margin(1e-3));
  }
}

TEST_CASE("a scale that shows the class is added, and a weak one does not count much") {
  const LearningSet set = noisy_set({60, 60, 60}, {{}, {}, {.strength = 4}});
  const HeadChoice choice = choice_for(set);
  CHECK(choice.compared.chosen.members.back().scale == 2);
  CHECK(*choice.compared.chosen.loss < *choice.compared.usual.loss / 2);
  LearningSet alone = set;
  alone.scales = {set.scales[2]};
  alone.roles = {ScaleRole::given};
  const double best = measured(alone, outer_folds(alone).probabilities).accuracy;
  CHECK(best > 0.9);
  CHECK(measured(set, outer_folds(set).probabilities).accuracy > best - 0.03);
}

TEST_CASE("attention is chosen if one view of many decides, and it finds that view") {
  LearningSet set = noisy_set({30, 30}, {{}, {}, {.views = 40, .strength = 7}});
  set.attended = 2;
  const HeadChoice choice = choice_for(set);
  REQUIRE(choice.compared.chosen.members.back().kind == HeadKind::attention);
  std::size_t found = 0;
  for (const std::uint32_t row : all_of(set)) {
    const auto shares = view_shares(apply_head(choice.heads.back(), set.scales[2].views(row)));
    if (std::ranges::max_element(shares) - shares.begin() == row % 30) ++found;
  }
  CHECK(found >= 54);
  CHECK(measured(set, outer_folds(set).probabilities).accuracy > 0.95);
}

TEST_CASE("the labels of a fold do not change its predictions") {
  LearningSet set = noisy_set({15, 15}, {{.strength = 1}, {.strength = 2}, {12, 1, 5}});
  set.attended = 2;
  if (GENERATE(false, true)) set.depth_widths = {10, 10, 20};
  const OuterFolds before = outer_folds(set);
  for (const std::uint32_t row : all_of(set)) {
    if (set.folds[row] == 0) set.labels.of_items[row] ^= 1U;
  }
  const OuterFolds after = outer_folds(set);
  CHECK(after.probabilities != before.probabilities);
  for (const std::size_t row : all_of(set)) {
    if (set.folds[row] != 0) continue;
    CHECK(after.probabilities[2 * row] == before.probabilities[2 * row]);
    CHECK(after.with_half[2 * row] == before.with_half[2 * row]);
  }
}

TEST_CASE("the labels of a fold do not change which views it gets") {
  LearningSet set = noisy_set({220, 220}, {{.strength = 1}, {.strength = 1}, {.strength = 0.4F}});
  set.roles = {ScaleRole::smaller, ScaleRole::given, ScaleRole::usual};
  const OuterFolds before = outer_folds(on_demand(set));
  for (const std::uint32_t row : all_of(set)) {
    if (set.folds[row] == 0) set.labels.of_items[row] = row % 7 == 0 ? 1 : 0;
  }
  const OuterFolds after = outer_folds(on_demand(set));
  CHECK(after.probabilities != before.probabilities);
  for (const std::size_t row : all_of(set)) {
    if (set.folds[row] == 0) CHECK(after.probabilities[2 * row] == before.probabilities[2 * row]);
  }
}

TEST_CASE("dearer views are not computed if cheaper ones make no mistake in enough groups") {
  const std::vector<Signal> signals{{.strength = 30}, {}, {}};
  CHECK(computed_for(noisy_set({25, 25}, signals)) == std::vector<std::size_t>{50, 0, 0});
  CHECK(computed_for(noisy_set({12, 12}, signals))[1] == 24);
}

TEST_CASE("among many items, a scale is computed for all only if it gains on a part") {
  const auto counts = computed_for(noisy_set({500, 500}, {{.strength = 2}, {.strength = 3}, {}}));
  CHECK(counts[1] == 1000);
  CHECK(counts[2] >= 200);
  CHECK(counts[2] < 300);
}

TEST_CASE("small regions are searched only if two classes are near chance") {
  const float strength = GENERATE(0.0F, 3.5F);
  LearningSet set = noisy_set({90, 90}, {{.strength = strength}, {12, 1, 5}});
  set.roles[1] = ScaleRole::search;
  using Reasons = std::vector<std::pair<std::size_t, Spared>>;
  CHECK(choice_for(set).spared == (strength > 0 ? Reasons{{1, Spared::class_is_seen}} : Reasons()));
}

TEST_CASE("obvious classes do not hide two that differ by a small region") {
  LearningSet set = noisy_set({20, 20, 20, 20}, {{.strength = 9}, {12, 1, 7}});
  set.roles[1] = ScaleRole::search;
  set.attended = 1;
  const Bags plain = noisy_set({80}, {{}}).scales[0];
  for (std::size_t row = 0; row < 40; ++row) set.scales[0].set(row, plain.views(row));
  CHECK(choice_for(set).compared.chosen.scales().back() == 1);
}

TEST_CASE("a smaller input replaces the usual one only if it is as good") {
  const bool is_good = GENERATE(false, true);
  LearningSet set = noisy_set({400, 400}, {{.strength = is_good ? 3.0F : 1.0F}, {.strength = 2}});
  set.roles = {ScaleRole::smaller, ScaleRole::given};
  const std::size_t taken = is_good ? 0 : 1;
  CHECK(choice_for(set).compared.chosen.scales() == ScaleList{taken});
  const auto counts = computed_for(set);
  CHECK(counts[taken] == 800);
  CHECK(counts[1 - taken] < 300);
}

TEST_CASE("rotated copies are learned unless the direction tells the class") {
  LearningSet set = noisy_set({15, 15, 15, 15}, {{.strength = 2}, {.strength = 2}});
  set.roles[1] = ScaleRole::rotated;
  const Candidate chosen = choice_for(set).compared.chosen;
  CHECK(chosen.scales() == ScaleList{0});
  CHECK(chosen.members[0].rotated);

  const Bags alike = set.scales[1];
  for (const std::uint32_t row : all_of(set)) set.scales[1].set(row, alike.views((row + 15) % 60));
  CHECK_FALSE(choice_for(set).compared.chosen.members[0].rotated);
}

TEST_CASE("a rare class is recognised about as often as a common one") {
  const LearningSet set = noisy_set({190, 10}, {{.strength = 2.5}});
  const Measures measures = measured(set, outer_folds(set).probabilities);
  CHECK(measures.classes[0].recall > 0.8);
  CHECK(measures.classes[1].recall >= 0.7);
}

TEST_CASE("a class with one item is learned, and one with none is never predicted") {
  const auto counts = GENERATE(std::vector{1U, 0U, 1U}, std::vector{1U, 0U, 9U, 9U});
  const LearningSet set = noisy_set(counts, {{.strength = 6}});
  const ViewHead head = choice_for(set).heads.at(0);
  for (const std::uint32_t row : all_of(set)) {
    const std::vector<float> logits = apply_head(head, set.scales[0].mean(row)).logits;
    CHECK(std::ranges::max_element(logits) - logits.begin() == set.labels.of_items[row]);
  }
}

TEST_CASE("the earlier depths are taken only if they help, or are stated") {
  LearningSet set = noisy_set({25, 25}, {{.strength = 2.5}});
  set.depth_widths = {2, 2, 36};
  CHECK(choice_for(set).compared.chosen.depths() == DepthRange{0, 3});
  CHECK(measured(set, outer_folds(set).probabilities).accuracy > 0.8);
  set.depth_widths = {1, 39};
  set.scales = noisy_set({25, 25}, {{.strength = 9}}).scales;
  CHECK(choice_for(set).compared.chosen.depths() == DepthRange{1, 2});
  set.chooses_depths = false;
  CHECK(choice_for(set).compared.chosen.depths() == DepthRange{0, 2});
}

TEST_CASE("a head keeps its answers next to one that reads more depths") {
  LearningSet set = noisy_set({8, 8}, {{.strength = 2}, {12, 1, 5}});
  set.depth_widths = {10, 30};
  const Member narrow{1, HeadKind::attention, {1, 2}};
  const Candidate both{{{0, HeadKind::ridge, {0, 1}, 0.1}, narrow}};
  const ViewOutputs alone =
      outputs_of(fit_member(set, narrow, all_of(set)), set.scales[1], {10, 30}, 3);
  const ViewOutputs wide =
      apply_head(fit_members(set, both, all_of(set))[1], set.scales[1].views(3));
  CHECK_THAT(wide.logits, Catch::Matchers::Approx(alone.logits).margin(1e-3F));
  CHECK_THAT(wide.attention, Catch::Matchers::Approx(alone.attention).margin(1e-3F));
}

TEST_CASE("with many items, natural frequencies trade the rare class for right answers") {
  LearningSet set = noisy_set({1500, 200, 100}, {{.strength = 1.5}});
  set.depth_widths = {20, 20};
  const Measures equal = measured(set, outer_folds(set).probabilities);
  set.labels.natural = true;
  const Measures natural = measured(set, outer_folds(set).probabilities);
  CHECK(natural.accuracy > equal.accuracy + 0.05);
  CHECK(natural.classes[2].recall < equal.classes[2].recall);
  CHECK(choice_for(set).compared.chosen.members[0].kind == HeadKind::logistic);
}

TEST_CASE("rounding errors count against the differences between items") {
  Bags exact(2), rounded(2);
  for (const float value : {98.0F, 102.0F}) {
    exact.add(std::array{value, 5.0F});
    rounded.add(std::array{value + 1, 5.0F});
  }
  CHECK(rounding_error(exact, rounded, 2) == Approx(0.5));
  CHECK(rounding_error(exact, rounded, 1) > 1e9);
}

TEST_CASE("further views are skipped for sure images, in held-out answers too") {
  LearningSet set = noisy_set({60, 60, 60}, {{.strength = 3.1F}, {.strength = 2.2F}});
  const std::vector<float> of_all = outer_folds(set).probabilities;
  set.may_cut_short = true;
  const HeadChoice choice = choice_for(set);
  const Candidate& chosen = choice.compared.chosen;
  REQUIRE(chosen.shortcut);
  const auto is_sure = [&](std::uint32_t row) {
    return takes_shortcut(outputs_of(choice.heads[0], set.scales[0], set.features_of({}), row),
                          chosen.shortcut);
  };
  const std::size_t sure = rows_where(all_of(set), is_sure).size();
  CHECK(sure > 20);
  CHECK(sure < 180);
  const std::vector<float> by_rule = outer_folds(set).probabilities;
  CHECK(by_rule != of_all);
  CHECK(measured(set, by_rule).accuracy >= measured(set, of_all).accuracy - 0.02);

  set.roles[1] = ScaleRole::given;
  CHECK_FALSE(choice_for(set).compared.chosen.shortcut);
}

TEST_CASE("the first view decides on tuning from the given rows, and then stays alone") {
  LearningSet set = on_demand(noisy_set({300, 300}, {{.strength = 1}, {.strength = 3}}));
  const ItemRows rows =
      rows_where(all_of(set), [&](std::uint32_t row) { return set.folds[row] > 0; });
  CHECK(error_of_first_view(set, rows).value() == Approx(0.3).margin(0.12));
  for (const std::uint32_t row : all_of(set))
    CHECK((set.folds[row] > 0 || !set.scales[0].has(row)));
  set.spares_views = true;
  CHECK(choose_heads(set, all_of(set)).compared.chosen.scales() == ScaleList{0});
  measure_choice(set, [] {});
  for (const std::uint32_t row : all_of(set)) CHECK_FALSE(set.scales[1].has(row));
}
