// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/measurements.h"

#include <catch2/catch.hpp>

#include "libfrag/base/error.h"
#include "tests/libfrag/rounds/records.h"

namespace frag::rounds {
namespace {

using testing::kNow;
using testing::measured_job;
using testing::Records;

std::vector<std::int64_t> due_versions(const Records& records) {
  std::vector<std::int64_t> versions;
  for (const WeightsRecord& weights : due_measurements(records.state, records.state.job(1))) {
    versions.push_back(weights.version);
  }
  return versions;
}

}  // namespace

TEST_CASE("measurements: versions of the chosen rounds are due until measured or pruned") {
  JobSpec spec = measured_job(10);
  spec.evaluation->every = 2;
  Records records(spec);
  for (std::int64_t round = 1; round <= 7; ++round) records.closed(round);
  CHECK(due_versions(records) == std::vector<std::int64_t>{2, 4, 6});
  records.measured(2, 0.5);
  records.state.weights.at(4).pruned = true;
  CHECK(due_versions(records) == std::vector<std::int64_t>{6});
  records.job().state = JobState::finished;  // the last version is always due
  CHECK(due_versions(records) == std::vector<std::int64_t>{6, 7});
}

TEST_CASE("measurements: each version has at most one claim") {
  Records records(measured_job(10));
  for (std::int64_t round = 1; round <= 2; ++round) records.closed(round);
  const JobRecord& job = records.job();
  Measurements measurements(records.state);
  measurements.claim(*measurements.next_for(job, 1), 1, kNow);
  measurements.claim(*measurements.next_for(job, 2), 2, kNow);
  CHECK(measurements.next_for(job, 1)->version == 1);
  CHECK(measurements.next_for(job, 2)->version == 2);
  CHECK_FALSE(measurements.next_for(job, 3));
  measurements.give_up(1);
  CHECK(measurements.next_for(job, 2)->version == 2);
  CHECK(measurements.next_for(job, 3)->version == 1);
}

TEST_CASE("measurements: a claim lasts one lease length, then another evaluator can take it") {
  Records records(measured_job(10));
  records.closed(1);
  const WeightsRecord& weights = records.state.weights.at(1);
  Measurements measurements(records.state);
  measurements.claim(weights, 1, kNow);
  CHECK_THROWS_AS(measurements.renew(weights, 2, kNow), Error);
  CHECK(measurements.measures(1, kNow + 9'999));
  CHECK_FALSE(measurements.measures(1, kNow + 10'000));
  CHECK(measurements.next_end_of_claim() == kNow + 10'000);
  CHECK_FALSE(measurements.end_claims(kNow + 9'999));
  CHECK(measurements.end_claims(kNow + 10'000));
  measurements.renew(weights, 2, kNow + 10'000);
  CHECK(measurements.measures(2, kNow + 10'000));
  records.measured(1, 0.5);
  CHECK_THROWS_AS(measurements.renew(weights, 2, kNow + 10'000), Error);
}

TEST_CASE("measurements: the first measurement of a version stays") {
  Records records(measured_job(10));
  records.closed(1);
  const Measurements measurements(records.state);
  Change first = records.change();
  measurements.record(first, 1, {0, 1, 60, 0.5, 1});
  records.state.apply(first.batch);
  CHECK(records.state.measurements.at(1).measurement.round == 1);
  Change second = records.change();
  measurements.record(second, 1, {0, 1, 60, 0.9, 1});
  CHECK(second.batch.empty());
}

TEST_CASE("measurements: a job stops at its target or after `patience` without improvement") {
  JobSpec spec = measured_job(10);
  spec.stop.patience = 2;
  spec.stop.target = 0.9;
  Records records(spec);
  records.measured(1, 0.6);
  records.measured(2, 0.6);
  CHECK(reason_to_stop(records.state, records.job()).empty());
  records.measured(3, 0.5);
  CHECK_THAT(reason_to_stop(records.state, records.job()), Catch::Contains("above 0.6000"));
  records.measured(3, 0.9);
  CHECK_THAT(reason_to_stop(records.state, records.job()), Catch::Contains("target"));
}

}  // namespace frag::rounds
