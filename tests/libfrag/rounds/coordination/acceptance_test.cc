// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/acceptance.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/rounds/records.h"

namespace frag::rounds {

using testing::buffered_job;
using testing::job_of;
using testing::kNow;
using testing::Records;

TEST_CASE("acceptance: standing depends on the task's worker and state, its round and its part") {
  Records records(job_of(4, 1));
  const Acceptance acceptance(records.state);
  const auto standing = [&](const TaskRecord& task, std::int64_t worker = 1) {
    return acceptance.judge(task, worker).standing;
  };
  const TaskRecord task = records.task(0, 1);
  CHECK(standing(task) == Standing::open);
  CHECK(standing(task, 2) == Standing::foreign);
  CHECK(standing(records.task(1, 1, TaskState::dead)) == Standing::open);
  CHECK(standing(records.task(2, 1, TaskState::refused)) == Standing::repeated);
  CHECK(standing(records.task(2, 1, TaskState::late)) == Standing::repeated);
  TaskRecord other = records.task(0, 1, TaskState::accepted);
  CHECK(standing(other) == Standing::counted);
  CHECK(standing(task) == Standing::late);  // its part has a result
  records.round().state = RoundState::closing;
  CHECK(standing(records.task(3, 1)) == Standing::late);
  CHECK_THAT(acceptance.judge(records.task(3, 1), 1).why,
             Catch::Contains("reached its quorum without"));
}

TEST_CASE("acceptance: an asynchronous job wants results until its last step is full") {
  Records records(buffered_job(4, 2, 1));
  const Acceptance acceptance(records.state);
  records.round().state = RoundState::closing;
  const TaskRecord task = records.task(0, 1);
  CHECK_FALSE(acceptance.unwanted(task));
  records.set(records.task(1, 1, TaskState::accepted), &TaskRecord::round, 2);
  CHECK_THAT(acceptance.unwanted(task).value_or(""),
             Catch::Contains("all results for its last step"));
  records.job().state = JobState::finished;
  CHECK_THAT(acceptance.unwanted(task).value_or(""), Catch::Contains("has ended"));
}

TEST_CASE("acceptance: every refusal adds to exactly one count") {
  Records records(job_of(1, 1));
  const Acceptance acceptance(records.state);
  const TaskRecord task = records.task(0, 1);
  const auto count = [&](Standing standing, std::int64_t worker) {
    Change change = records.change();
    acceptance.count_refusal(change, task, worker, {standing, "why"});
    records.state.apply(change.batch);
  };
  count(Standing::foreign, 2);
  count(Standing::repeated, 1);
  CHECK(records.state.tasks.at(task.id).state == TaskState::leased);
  count(Standing::late, 1);
  CHECK(records.state.tasks.at(task.id).state == TaskState::late);
  CHECK(records.state.member(1, 1).late == 1);
  CHECK(records.round().foreign == 1);
  CHECK(records.round().repeated == 1);
  CHECK(records.round().late == 1);
  CHECK(records.round().refused == 0);
}

TEST_CASE("acceptance: an accepted result ends the other leases of its part") {
  Records records(job_of(2, 1));
  const TaskRecord task = records.task(0, 1, TaskState::overdue);
  TaskRecord second = records.task(1, 2);
  second.id = "1-1-0-2";
  second.part = 0;
  records.state.tasks.put(second);
  ResultReport report;
  report.fragments = 600;
  Change change = records.change(kNow + 2'000);
  Acceptance(records.state).accept(change, task, {"digest", 100, 1, report});
  records.state.apply(change.batch);
  CHECK(records.state.tasks.at("1-1-0-2").state == TaskState::dead);
  CHECK(records.state.tasks.at("1-1-1-1").state == TaskState::leased);
  CHECK(records.state.member(1, 1).speed == 300);
  CHECK(records.state.member(1, 1).accepted == task.id);
  CHECK(records.round().taken == 1);
}

TEST_CASE("acceptance: the part of a rejected result is free") {
  Records records(job_of(2, 1));
  const TaskRecord task = records.task(0, 1);
  Change change = records.change();
  Acceptance(records.state).reject(change, task, "NaN");
  records.state.apply(change.batch);
  CHECK(records.round().refused == 1);
  CHECK(records.round().taken == 0);
  CHECK(Parts(records.state).free(0));
}

}  // namespace frag::rounds
