// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/parts.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/rounds/records.h"

namespace frag::rounds {

using testing::buffered_job;
using testing::job_of;
using testing::kNow;
using testing::Records;

namespace {

IsHere only(const WorkerIds& here) {
  return [here](std::int64_t worker) { return here.contains(worker); };
}

}  // namespace

TEST_CASE("parts: a worker gets its last part, else the lowest one that is not another's") {
  Records records(job_of(3, 1));
  const Parts parts(records.state);
  MemberRecord having = records.state.member(1, 2);
  having.part = 0;
  records.state.members[{1, 2}] = having;
  CHECK(parts.part_for(records.job(), 2, only({})) == 0);
  CHECK(parts.part_for(records.job(), 1, only({2})) == 1);
  CHECK(parts.part_for(records.job(), 1, only({})) == 0);
  records.task(1, 3);
  records.task(2, 3, TaskState::accepted);
  CHECK(parts.part_for(records.job(), 1, only({2})) == 0);  // the only free one, although b had it
  records.task(0, 3);
  CHECK_FALSE(parts.part_for(records.job(), 1, only({})));
}

TEST_CASE("parts: a part is free unless it has a live lease or a result") {
  Records records(job_of(4, 1));
  const Parts parts(records.state);
  records.task(0, 1, TaskState::leased);
  records.task(1, 1, TaskState::accepted);
  records.task(2, 1, TaskState::overdue);
  records.task(3, 1, TaskState::dead);
  CHECK_FALSE(parts.free(0));
  CHECK_FALSE(parts.free(1));
  CHECK(parts.free(2));
  CHECK(parts.free(3));
  CHECK(parts.taken(1));
  CHECK_FALSE(parts.taken(0));
}

TEST_CASE("parts: a part of an asynchronous job stays free after a result") {
  Records records(buffered_job(1, 3, 2));
  records.task(0, 1, TaskState::accepted);
  CHECK(Parts(records.state).free(0));
  CHECK_FALSE(Parts(records.state).taken(0));
}

TEST_CASE("parts: a worker gets a second part only if the leases cannot reach the quorum") {
  Records records(job_of(4, 0.5));
  const Parts parts(records.state);
  records.task(0, 1, TaskState::accepted);
  records.round().taken = 1;
  records.task(1, 2);
  CHECK(parts.has_done_enough(1));
  CHECK_FALSE(parts.has_done_enough(2));
  records.task(1, 2, TaskState::overdue);
  CHECK_FALSE(parts.has_done_enough(1));
}

TEST_CASE("parts: a part issued again after a dead lease gets the next issue number") {
  Records records(job_of(2, 1));
  records.task(1, 1, TaskState::dead);
  Change change = records.change(kNow + 5);
  const TaskRecord task = Parts(records.state).issue(change, 2, 1, 60, std::nullopt);
  CHECK(task.id == "1-1-1-2");
  CHECK(task.issued == kNow + 5);
  CHECK(Parts(records.state).lease_of(task).sample.count == 60u);
  records.state.apply(change.batch);
  CHECK(records.round().reissued == 1);
  CHECK(records.state.member(1, 2).part == 1);
}

TEST_CASE("parts: each task of an asynchronous part has a new draw") {
  Records records(buffered_job(1, 3, 1));
  TaskRecord newest;
  newest.draw = 7;
  newest.state = TaskState::accepted;
  Change change = records.change();
  const TaskRecord task = Parts(records.state).issue(change, 1, 0, 0, newest);
  CHECK(task.id == "1-1-0-8");
  CHECK(task.draw == 8);
  CHECK(change.batch.rounds.empty());
}

}  // namespace frag::rounds
