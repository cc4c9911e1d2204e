// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/network/map_plan.h"

#include <catch2/catch.hpp>
#include <cstdint>
#include <string>

#include "trainer/auto/plan/rules.h"

using namespace frag::trainer;

TEST_CASE("thin regions keep every pixel, and broad ones get context", "[map_plan]") {
  const auto [thinnest, edge, shrink, input] =
      GENERATE(table<double, std::int64_t, std::int64_t, std::int64_t>({{8, 2000, 1, 160},
                                                                        {100, 2000, 3, 160},
                                                                        {5000, 2000, 4, 160},
                                                                        {100, 330, 2, 160},
                                                                        {100, 100, 1, 96},
                                                                        {100, 9, 1, 32}}));
  const MapScale scale = scale_for({.thinnest = thinnest, .edge = edge});
  CHECK(scale.shrink == shrink);
  CHECK(scale.input == input);
}

TEST_CASE("more time gives more steps, until the labels have little more to teach", "[map_plan]") {
  const MapScale scale{1, 160};
  LabelledArea area{.pixels = 5e6};
  CHECK(scale.seconds_of_steps(steps_for(area, scale, 300)) == Approx(300));
  CHECK(steps_for(area, scale, 1) == kLeastStepsOfMaps);
  const double enough = steps_for(area, scale, 1e6);
  CHECK(scale.seconds_of_steps(enough) < 3600);
  area.is_sparse = true;
  CHECK(steps_for(area, scale, 1e6) < enough);
}

TEST_CASE("a short training of pixels is not spread over many workers", "[map_plan]") {
  const auto job = [](double steps, std::int64_t workers) {
    return plan_map_job({.scale = {2, 160}, .from = "", .steps = steps, .workforce = {workers}},
                        "maps");
  };
  CHECK_THAT(job(1000, 4), Catch::Contains("nodes = 4") && Catch::Contains("shrink = 2"));
  CHECK_THAT(job(200, 50), Catch::Contains("nodes = 2"));
  CHECK_THAT(job(40, 50), Catch::Contains("nodes = 1") && Catch::Contains("count = 240"));
}

TEST_CASE("the results of a quorum have the fragments of one machine", "[map_plan]") {
  const auto [workers, rounds, count] = GENERATE(table<int, std::string, std::string>(
      {{1, "12", "600"}, {2, "30", "120"}, {4, "20", "120"}, {8, "20", "60"}}));
  CHECK_THAT(
      plan_map_job({.scale = {2, 160}, .from = "", .steps = 1200, .workforce = {workers}}, "maps"),
      Catch::Contains("rounds = " + rounds + "\n") && Catch::Contains("count = " + count + "\n"));
}

TEST_CASE("levels vary widely, unless they tell the classes apart", "[map_plan]") {
  MapJob job{.scale = {1, 160}, .from = "", .steps = 1000, .workforce = {GENERATE(1, 4)}};
  CHECK_THAT(plan_map_job(job, "maps"), Catch::Contains("contrast,degrade"));
  job.keeps_levels = job.pastes = true;
  CHECK_THAT(plan_map_job(job, "maps"),
             Catch::Contains("light") && Catch::Contains("stain") && !Catch::Contains("contrast"));
}

TEST_CASE("each optimiser of pixels gets its own learning rate", "[map_plan]") {
  MapJob job{.scale = {1, 160}, .from = "", .steps = 1000, .share_of_rate = 0.5, .workforce = {1}};
  CHECK_THAT(plan_map_job(job, "maps"),
             Catch::Contains("muon") && Catch::Contains("learning_rate = 0.01\n"));
  job.workforce = {2};
  CHECK_THAT(plan_map_job(job, "maps"), Catch::Contains("muon") && Catch::Contains("batch = 6") &&
                                            Catch::Contains("momentum = 0.7"));
  job.is_altered = GENERATE(false, true);
  if (!job.is_altered) job.workforce = {8};
  CHECK_THAT(plan_map_job(job, "maps"),
             !Catch::Contains("muon") && Catch::Contains("learning_rate = 0.0005\n"));
}
