// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/simulation/recommendation.h"

#include <catch2/catch.hpp>

namespace frag::trainer {
namespace {

SimulatedJob measured_job(std::int64_t needed, double seconds,
                          std::optional<double> accuracy = {}) {
  SimulatedJob job;
  job.needed = needed;
  job.nodes = 10;
  job.outcome.seconds = seconds;
  job.outcome.status.earlier.taken = needed;
  if (accuracy) {
    job.outcome.status.measurements.push_back(
        {.round = 1, .weights = 1, .fragments = 1, .accuracy = *accuracy, .loss = 0});
  }
  return job;
}

}  // namespace

TEST_CASE("the fastest of equally accurate jobs is recommended, with its price") {
  const std::vector<SimulatedJob> jobs{measured_job(6, 30, 0.70), measured_job(8, 40, 0.842),
                                       measured_job(10, 160, 0.848)};
  CHECK(recommended(jobs).needed == 8);
  CHECK_THAT(format_recommendation(jobs), Catch::Contains("quorum 8 of 10") &&
                                              Catch::Contains("40.0 s instead of 2 min 40 s") &&
                                              Catch::Contains("0.006 less accuracy"));
}

TEST_CASE("without training, the job with the most training per second is recommended") {
  const std::vector<SimulatedJob> jobs{measured_job(6, 38), measured_job(8, 40),
                                       measured_job(10, 160)};
  CHECK(recommended(jobs).needed == 8);
  CHECK_THAT(format_recommendation(jobs), Catch::Contains("accuracy was not measured"));
}

TEST_CASE("equal jobs are named by their quorum") {
  CHECK_THAT(format_recommendation({measured_job(8, 40), measured_job(8, 40)}),
             Catch::Contains("Recommended: quorum 8 of 10."));
}

TEST_CASE("a single job has nothing to recommend") {
  CHECK(format_recommendation({measured_job(8, 40, 0.8)}).empty());
}

TEST_CASE("a quorum is suggested only if it saves much time") {
  const SimulatedJob trained = measured_job(10, 160, 0.848);
  CHECK_THAT(format_suggestion(trained, {measured_job(10, 160), measured_job(8, 40)}),
             Catch::Contains("--quorum 8,10"));
  CHECK(format_suggestion(trained, {measured_job(10, 160), measured_job(8, 120)}).empty());
}

}  // namespace frag::trainer
