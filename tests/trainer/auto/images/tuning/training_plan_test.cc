// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/tuning/training_plan.h"

#include <catch2/catch.hpp>

#include "libfrag/base/formats/toml.h"
#include "trainer/distributed/jobs/job_settings.h"

namespace frag::trainer {
namespace {

constexpr std::uint64_t kImagesOfPlan = 3000;

// With DINOv2-S, unless another model is named.
TrainingBudget budget_for(std::int64_t workers, std::int64_t edge = 200,
                          const char* model = kTransformer) {
  TrainingBudget budget{.fragments = {TunedFragments::Kind::objects, edge},
                        .encoder = {.model = model,
                                    .classes = {"a", "b"},
                                    .channels = 3,
                                    .input = 224,
                                    .mean = {},
                                    .deviation = {}},
                        .weights = {{"model", model}, {"mirrors", {"http://m:1"}}},
                        .images = kImagesOfPlan,
                        .held_back = 500,
                        .workforce = {workers}};
  budget.encoder.transformer.patch = 14;
  return budget;
}

JobSettings planned_job(const TrainingBudget& budget, double seconds) {
  return JobTable(parse_toml(plan_training(budget, seconds, "a \"name\""), "job.toml"), "job.toml")
      .settings();
}

std::uint64_t fragments_in(const JobSettings& file) {
  return static_cast<std::uint64_t>(file.job.rounds * file.job.nodes) *
         file.job.sample.count.value();
}

}  // namespace

TEST_CASE("a tuning takes the time that it is given, on any number of workers") {
  const TrainingBudget budget = budget_for(GENERATE(1, 2, 5));
  const double seconds = GENERATE(600, 1800, 7200);
  const JobSettings file = planned_job(budget, seconds);
  CHECK(file.job.nodes == budget.workforce.workers);
  CHECK(training_seconds(budget, file.input.value(), fragments_in(file)) ==
        Approx(seconds).epsilon(0.03));
}

TEST_CASE("more time gives more passes, and then a larger input") {
  CHECK(planned_job(budget_for(1), 1800).input == 98);
  CHECK(planned_job(budget_for(1), 1e6).input == 224);
  CHECK(planned_job(budget_for(1, 70), 1e6).input == 126);
  CHECK(planned_job(budget_for(1, 32), 1e6).input == 98);
  CHECK(fragments_in(planned_job(budget_for(1), 1e6)) < 26 * kImagesOfPlan);
  CHECK(planned_job(budget_for(500), 1e6).job.nodes == 16);
}

TEST_CASE("a transformer gets adapters, and another encoder learns as a whole") {
  const TrainSpec local = planned_job(budget_for(1), 600).job.local;
  CHECK(local.adapters > 0);
  CHECK(local.freeze == 4);
  CHECK(planned_job(budget_for(1, 200, "resnet18"), 600).job.local.adapters == 0);
}

TEST_CASE("few images are enough if they have many fragments") {
  TrainingBudget budget = budget_for(1);
  budget.images = 150;
  CHECK_FALSE(has_enough_to_tune(budget.fragments, budget.images));
  budget.fragments.per_image = 20;
  CHECK(has_enough_to_tune(budget.fragments, budget.images));
}

}  // namespace frag::trainer
