// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/leases.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/rounds/records.h"

namespace frag::rounds {

using testing::job_of;
using testing::kNow;
using testing::Records;

TEST_CASE("leases: a lease ends one lease length after it was last renewed") {
  Records records(job_of(2, 1));
  const TaskRecord task = records.task(0, 1);
  Leases leases(records.state);
  leases.renew(task, kNow);
  leases.renew(task, kNow + 4'000);
  CHECK(leases.dead(kNow + 13'999).empty());
  CHECK(leases.next_end() == kNow + 14'000);
  REQUIRE(leases.dead(kNow + 14'000).size() == 1);
  CHECK(leases.dead(kNow + 14'000)[0].id == task.id);
}

TEST_CASE("leases: an overdue task is still held, but not a dead or accepted one") {
  Records records(job_of(3, 1));
  records.task(0, 1, TaskState::overdue);
  records.task(1, 2, TaskState::dead);
  records.task(2, 3, TaskState::accepted);
  const Leases leases(records.state);
  REQUIRE(leases.held_by(1) != nullptr);
  CHECK(leases.held_by(1)->part == 0);
  CHECK(leases.held_by(2) == nullptr);
  CHECK(leases.held_by(3) == nullptr);
}

TEST_CASE("leases: a restart gives held tasks and deadlines a full lease length") {
  Records records(job_of(2, 1));
  records.task(0, 1);
  records.task(1, 2, TaskState::accepted);
  Leases leases(records.state);
  CHECK(leases.grace() == 0);
  leases.restart(kNow);
  CHECK(leases.next_end() == kNow + 10'000);
  CHECK(leases.grace() == kNow + 10'000);
}

TEST_CASE("leases: a restart without a running job has no grace period") {
  Records records(job_of(1, 1));
  records.job().state = JobState::finished;
  Leases leases(records.state);
  leases.restart(kNow);
  CHECK(leases.grace() == 0);
}

}  // namespace frag::rounds
