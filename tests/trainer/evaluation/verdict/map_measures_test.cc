// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/verdict.h"

#include <array>
#include <catch2/catch.hpp>
#include <memory>
#include <regex>

#include "libfrag/base/random.h"

using namespace frag;
using namespace frag::trainer;

namespace {

// Each image has 100 pixels and is a group. Its counts are matrix as matrix, matrix as pore, pore
// as matrix, and pore as pore.
Trial trial_of_maps(const std::vector<std::array<double, 4>>& images) {
  Trial trial;
  trial.target = Target::pixel;
  trial.classes = {"matrix", "pore"};
  for (const auto& counts : images) {
    TestedMap& map = trial.maps.emplace_back(TestedMap{PixelCounts(2)});
    for (std::size_t i = 0; i < 4; ++i) map.counts.add(i / 2, i % 2, counts[i]);
    map.coverage = map.counts.all() / 100;
    trial.folds.push_back(static_cast<std::uint32_t>(trial.folds.size()));
  }
  return trial;
}

Verdict judged_images(const std::vector<std::array<double, 4>>& images) {
  return judge(trial_of_maps(images));
}

std::string unwrapped(const std::string& text) {
  return std::regex_replace(text, std::regex("\\s+"), " ");
}

}  // namespace

TEST_CASE("the figures of pixels follow from their counts", "[map_measures]") {
  const Verdict verdict = judged_images({{88, 2, 0, 10}, {70, 0, 2, 28}, {49, 1, 1, 49}});
  const MapRatings maps = verdict.maps.value();
  CHECK(maps.accuracy.value == Approx(294.0 / 300));
  CHECK(maps.mean_iou.value == Approx((207.0 / 213 + 87.0 / 93) / 2));
  CHECK(maps.share_error.value == Approx(0.04 / 3));
  CHECK(verdict.chance == Approx(0.35));
  CHECK(maps.guess_error.value_or(0) == Approx((0.3 + 0 + 0.3) / 3));
  CHECK(grade_of(verdict).name == std::string("good"));
  const Json json = to_json(verdict);
  CHECK(json["classes"][1]["dice"].get<double>() == Approx(2 * 87.0 / 180));
  CHECK(format_verdict(verdict_of_figures(figures_of(verdict), {"matrix", "pore"}, "it")) ==
        format_verdict(verdict));
}

TEST_CASE("a map that loses half of a phase is not good", "[map_measures]") {
  const Verdict verdict = judged_images({{90, 0, 4, 6}, {80, 0, 8, 12}, {70, 0, 12, 18}});
  REQUIRE(verdict.warnings.size() == 1);
  CHECK_THAT(verdict.warnings[0].text, Catch::Contains("area fraction of pore"));
  CHECK(grade_of(verdict).name == std::string("doubtful"));
}

TEST_CASE("strokes leave the shares untested", "[map_measures]") {
  const Verdict verdict = judged_images({{5, 0, 0, 5}, {5, 0, 0, 5}, {5, 0, 0, 5}});
  CHECK(to_json(verdict)["share_error"].is_null());
  CHECK_THAT(format_verdict(verdict), Catch::Contains("Area fractions are untested"));
  CHECK(grade_of(verdict).name == std::string("doubtful"));
  CHECK(to_json(judged_images({}))["mean_iou"].is_null());
}

TEST_CASE("a test on strokes grades the labelled pixels, and not the maps", "[map_measures]") {
  const double wrong = GENERATE(0, 2);
  const Verdict verdict = judged_images(std::vector(3, std::array{5 - wrong, wrong, 0.0, 5.0}));
  CHECK(grade_of(verdict).name == std::string(wrong > 0 ? "weak" : "doubtful"));
  CHECK_THAT(unwrapped(format_verdict(verdict)),
             Catch::Contains("hole maps are untested") &&
                 Catch::Contains("On the labelled pixels, the mean IoU") &&
                 Catch::Contains("A point count tests and corrects them") &&
                 !Catch::Contains("maps have") && !Catch::Contains("maps look"));
}

TEST_CASE("maps get the warnings that all tasks share", "[map_measures]") {
  Trial trial = trial_of_maps({{70, 0, 30, 0}, {60, 0, 40, 0}, {80, 0, 20, 0}});
  const Verdict constant = judge(trial);
  CHECK(grade_of(constant).is("chance"));
  CHECK(constant.warnings.at(0).kind == "chance");
  CHECK(verdict_of_figures(figures_of(constant), trial.classes, "it").no_better_than_chance);
  trial.is_foreign = true;
  CHECK(judge(trial).warnings.at(0).kind == "unfamiliar");
}

TEST_CASE("the interval of a few groups holds the truth as often as it says", "[map_measures]") {
  constexpr int kTrials = 100;
  SplitMix64 random(1);
  int inside = 0;
  for (int trial = 0; trial < kTrials; ++trial) {
    std::vector<std::array<double, 4>> images(3);
    for (auto& counts : images) {
      const double wrong = 10 * (random.uniform() + random.uniform() + random.uniform()) / 3;
      counts = {50 - wrong, wrong, wrong, 50 - wrong};
    }
    const Interval interval = judged_images(images).maps.value().accuracy.interval.value();
    inside += interval.low <= 0.9 && 0.9 <= interval.high ? 1 : 0;
  }
  CHECK(inside >= 89);  // the bootstrap alone has about 75
}

TEST_CASE("a few tested groups vary at least as much as all groups do", "[map_measures]") {
  Trial alone = trial_of_maps({{45, 5, 5, 45}});
  CHECK_FALSE(judge(alone).maps.value().accuracy.interval);
  alone.more_groups = std::make_shared<Trial>(
      trial_of_maps({{50, 0, 0, 50}, {40, 10, 10, 40}, {45, 5, 5, 45}, {42, 8, 8, 42}}));
  alone.learned_on = {3, 600, 4, 1100, 1};
  const Verdict verdict = judge(alone);
  CHECK(verdict.maps.value().accuracy.value == Approx(0.9));
  CHECK(verdict.maps.value().accuracy.interval.value().low < 0.75);
  CHECK_THAT(format_verdict(verdict_of_figures(figures_of(verdict), alone.classes, "it")),
             Catch::Contains("1,100") && Catch::Contains("For 1 image, the figures"));
}
