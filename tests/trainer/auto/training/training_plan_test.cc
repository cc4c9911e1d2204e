// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/training/training_plan.h"

#include <catch2/catch.hpp>

#include "trainer/grid/submit/job_file.h"

namespace frag::trainer {
namespace {

JobFile planned_job(double times_least, std::int64_t workers, std::int64_t edge = 200) {
  const TrainingBudget budget{.fragments = {TrainedFragments::Kind::objects, edge},
                              .shape = {},
                              .classes = 100,
                              .images = 20000,
                              .workers = workers};
  const double seconds = times_least * least_training_seconds(budget);
  return parse_job_file(plan_training(budget, seconds, "a \"name\""), "job.toml", "http://m:1");
}

double passes_of(const JobFile& file) {
  return static_cast<double>(file.job.rounds * file.job.nodes) *
         static_cast<double>(file.job.sample.count.value()) / 20000;
}

}  // namespace

TEST_CASE("more time gives more passes, and then a larger input") {
  CHECK(passes_of(planned_job(1, 1)) == Approx(8).margin(0.2));
  CHECK(passes_of(planned_job(3, 1)) == Approx(24).margin(0.2));
  CHECK(planned_job(3, 1).input == 32);
  CHECK(planned_job(100, 1).input == 96);
  CHECK(planned_job(100, 1, 50).input == 48);
  CHECK(passes_of(planned_job(1e6, 1)) < 201);
}

TEST_CASE("each worker becomes a node, up to a limit") {
  CHECK(planned_job(3, 5).job.nodes == 5);
  CHECK(passes_of(planned_job(3, 5)) == Approx(24).margin(0.2));
  CHECK(planned_job(3, 500).job.nodes == 16);
}

}  // namespace frag::trainer
