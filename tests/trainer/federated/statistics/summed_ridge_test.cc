// SPDX-License-Identifier: Apache-2.0
#include "trainer/federated/statistics/summed_ridge.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cmath>

#include "libfrag/base/random.h"

namespace frag::trainer {
namespace {

const MomentShape kThreeClasses{.classes = 3, .scales = 2, .width = 6, .folds = 5};

struct Example {
  std::vector<float> features;
  std::uint32_t label, fold;
};

// Only the first `telling` features know the class; all have other means and sizes.
std::vector<Example> examples(const std::vector<int>& counts, std::size_t telling,
                              std::uint64_t seed) {
  SplitMix64 random(seed);
  std::vector<Example> all;
  for (std::uint32_t label = 0; label < counts.size(); ++label) {
    for (int i = 0; i < counts[label]; ++i) {
      all.push_back({{}, label, static_cast<std::uint32_t>(i) % kThreeClasses.folds});
      for (std::size_t j = 0; j < kThreeClasses.features(); ++j) {
        const double signal = j < telling && j % 3 == label ? 0.5 : 0;
        const auto size = static_cast<double>(j + 1);
        all.back().features.push_back(static_cast<float>(size * (2 + signal + random.uniform())));
      }
    }
  }
  return all;
}

Moments moments_of(const std::vector<Example>& some, const MomentShape& shape = kThreeClasses) {
  Moments moments(shape);
  for (const Example& one : some) moments.add(one.features, one.label, one.fold);
  return moments;
}

std::size_t answer_of(const LinearHead& head, std::span<const float> features) {
  std::vector<float> scores;
  head.apply(features.first(head.weight.size() / head.bias.size()), scores);
  return static_cast<std::size_t>(std::ranges::max_element(scores) - scores.begin());
}

}  // namespace

TEST_CASE("the moments of sites add up to those of their pooled images") {
  const std::vector<Example> all = examples({20, 20, 20}, 12, 1);
  const std::size_t sites = GENERATE(3U, 8U);
  const bool disjoint = GENERATE(false, true);
  std::vector<std::int64_t> total(kThreeClasses.length());
  for (std::size_t site = 0; site < sites; ++site) {
    std::vector<Example> own;
    for (std::size_t i = all.size(); i-- > 0;) {
      if ((disjoint ? all[i].label : i) % sites == site) own.push_back(all[i]);
    }
    std::ranges::transform(total, moments_of(own).numbers(), total.begin(), std::plus());
  }
  CHECK(total == moments_of(all).numbers());
}

// The gradient of the penalised squared error, from the images themselves.
TEST_CASE("for classes of one size, a head is that of ridge regression on standardised features") {
  const std::vector<Example> all = examples({15, 15, 15}, 12, 2);
  const SummedRidge ridge = fit_summed_ridge(moments_of(all), {{0.5}, false});
  const auto count = static_cast<double>(all.size());
  for (std::size_t scale = 0; scale < 2; ++scale) {
    const LinearHead& head = ridge.heads.at(scale);
    for (std::size_t j = 0; j < 6; ++j) {
      double gradient = 0, residuals = 0, sum = 0, squares = 0;
      for (const Example& one : all) {
        const auto features = std::span(one.features).subspan(6 * scale, 6);
        std::vector<float> scores;
        head.apply(features, scores);
        const double residual = scores[1] - (one.label == 1 ? 1.0 : 0.0);
        residuals += residual;
        gradient += residual * features[j];
        sum += features[j];
        squares += double{features[j]} * features[j];
      }
      const double variance = squares / count - sum * sum / (count * count);
      CHECK(residuals == Approx(0).margin(1e-3));
      CHECK(gradient == Approx(-0.5 * 6 * variance * head.weight[6 + j]).margin(0.01));
    }
  }
}

TEST_CASE("with depths, a scale's head is the mean of the heads of each depth alone") {
  MomentShape shape = kThreeClasses;
  shape.depth_widths = {2, 4};
  CHECK(shape.per_fold() == 3 * 13 + 2 * (3 + 10));
  const std::vector<Example> all = examples({15, 20, 10}, 12, 2);
  const LinearHead head = fit_summed_ridge(moments_of(all, shape), {{0.5}, false}).heads.at(1);
  std::vector<float> scores, alone;
  head.apply(std::span(all[0].features).subspan(6), scores);
  for (std::size_t first = 6; const std::size_t width : shape.depth_widths) {
    Moments own({.classes = 3, .scales = 1, .width = width, .folds = 5});
    for (const Example& one : all)
      own.add(std::span(one.features).subspan(first, width), one.label, one.fold);
    const SummedRidge ridge = fit_summed_ridge(own, {{0.5}, false});
    ridge.heads[0].apply(std::span(all[0].features).subspan(first, width), alone);
    first += width;
  }
  for (std::size_t c = 0; c < 3; ++c)
    CHECK(scores[c] == Approx((alone[c] + alone[3 + c]) / 2).margin(1e-5));

  CHECK(fit_summed_ridge(moments_of(examples({30, 30, 30}, 6, 5), shape), {}).scales.size() == 1);
  CHECK(fit_summed_ridge(moments_of(examples({30, 30, 30}, 12, 5), shape), {}).scales.size() == 2);
}

TEST_CASE("early depths of noise are dropped, unless the job names them") {
  const MomentShape shape{
      .classes = 3, .scales = 1, .width = 12, .folds = 5, .depth_widths = {3, 3, 6}};
  const RidgeOptions choosing{.may_drop_depths = true};
  std::vector<Example> all = examples({10, 10, 10}, 6, 5);
  CHECK(!fit_summed_ridge(moments_of(all, shape), choosing).last_depth_only);
  for (Example& one : all) std::ranges::reverse(one.features);
  CHECK(!fit_summed_ridge(moments_of(all, shape), {}).last_depth_only);
  const SummedRidge ridge = fit_summed_ridge(moments_of(all, shape), choosing);
  REQUIRE(ridge.last_depth_only);
  Moments last({.classes = 3, .scales = 1, .width = 6, .folds = 5});
  for (const Example& one : all) last.add(std::span(one.features).last(6), one.label, one.fold);
  CHECK_THAT(ridge.heads[0].weight,
             Catch::Matchers::Approx(fit_summed_ridge(last, {}).heads[0].weight));
}

TEST_CASE("a rare class counts as much as a frequent one, and an absent one never wins") {
  const SummedRidge ridge = fit_summed_ridge(moments_of(examples({400, 20, 0}, 6, 3)), {});
  std::vector<int> right(3);
  for (const Example& one : examples({200, 200, 200}, 6, 4))
    right[one.label] += answer_of(ridge.heads.at(0), one.features) == one.label ? 1 : 0;
  CHECK(right[1] > 170);
  CHECK(std::abs(right[0] - right[1]) < 20);
  CHECK(right[2] == 0);
  CHECK(!knows_class(ridge.without_fold[0], 2));
}

TEST_CASE("a scale of noise is dropped, and a useful one is kept") {
  CHECK(fit_summed_ridge(moments_of(examples({30, 30, 30}, 6, 5)), {}).scales.size() == 1);
  const SummedRidge both = fit_summed_ridge(moments_of(examples({30, 30, 30}, 12, 5)), {});
  CHECK(both.scales.size() == 2);
  CHECK(both.error.value_or(1) < 0.4);
  CHECK(fit_summed_ridge(moments_of(examples({30, 30, 30}, 0, 5)), {}).error.value_or(0) > 0.95);
}

TEST_CASE("a fold's head has not seen that fold") {
  std::vector<Example> all = examples({10, 10, 10}, 12, 6);
  const SummedRidge before = fit_summed_ridge(moments_of(all), {{0.5}, false});
  all[2].features[0] += 50;
  const SummedRidge after = fit_summed_ridge(moments_of(all), {{0.5}, false});
  for (std::uint32_t fold = 0; fold < kThreeClasses.folds; ++fold)
    CHECK((before.without_fold[fold].weight == after.without_fold[fold].weight) == (fold == 2));
}

TEST_CASE("features that could overflow a total are refused") {
  for (const float huge : {1e6F, NAN})
    CHECK_THROWS_WITH(Moments(kThreeClasses).add(std::vector(12, huge), 0, 0),
                      Catch::Contains("64 bits"));
}

}  // namespace frag::trainer
