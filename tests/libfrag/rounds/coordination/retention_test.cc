// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/retention.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/rounds/records.h"

namespace frag::rounds {
namespace {

using testing::job_of;
using testing::measured_job;
using testing::Records;

std::vector<std::int64_t> pruned_versions(Records& records) {
  Change change = records.change();
  Retention(records.state).prune_weights(change);
  records.state.apply(change.batch);
  std::vector<std::int64_t> versions;
  for (const WeightsRecord& weights : change.batch.weights) versions.push_back(weights.version);
  return versions;
}

}  // namespace

TEST_CASE("retention: the first, the best, the newest, due and held versions are kept") {
  JobSpec spec = measured_job(20);
  spec.keep_weights = 2;
  Records records(spec);
  for (std::int64_t round = 1; round <= 8; ++round) records.closed(round);
  for (const std::int64_t version : {1, 2, 3, 4, 6, 7, 8})
    records.measured(version, version == 2 ? 0.9 : 0.5);
  records.set(records.task(0, 1), &TaskRecord::base, 3);
  CHECK(pruned_versions(records) == std::vector<std::int64_t>{1, 4, 6});
  CHECK(pruned_versions(records).empty());
  records.set(records.task(0, 1, TaskState::dead), &TaskRecord::base, 3);
  CHECK(pruned_versions(records) == std::vector<std::int64_t>{3});
}

TEST_CASE("retention: keep_weights 0 keeps all versions") {
  JobSpec spec = job_of(1, 1, 20);
  spec.keep_weights = 0;
  Records records(spec);
  for (std::int64_t round = 1; round <= 8; ++round) records.closed(round);
  CHECK(pruned_versions(records).empty());
}

TEST_CASE("retention: results are kept until `keep` newer rounds are closed") {
  JobSpec spec = job_of(1, 1, 20);
  spec.keep = 2;
  Records records(spec);
  const Retention retention(records.state);
  records.closed(1);
  records.closed(2);
  CHECK(retention.outdated_round() == nullptr);
  TaskRecord task;
  task.job = task.round = 1;
  task.state = TaskState::accepted;
  CHECK(retention.keeps(task));
  records.closed(3);
  REQUIRE(retention.outdated_round() != nullptr);
  CHECK(retention.outdated_round()->round == 1);
  CHECK_FALSE(retention.keeps(task));
  task.round = 2;
  CHECK(retention.keeps(task));
  task.state = TaskState::refused;
  CHECK_FALSE(retention.keeps(task));
  records.job().spec.keep = 0;
  CHECK(retention.outdated_round() == nullptr);
}

}  // namespace frag::rounds
