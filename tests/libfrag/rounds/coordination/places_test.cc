// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/places.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/rounds/records.h"

namespace frag::rounds {

using testing::buffered_job;
using testing::job_of;
using testing::kNow;
using testing::Records;

TEST_CASE("places: the result that meets the quorum closes the round") {
  Records records(job_of(2, 1));
  records.job().accepted = 7;
  records.round().taken = 1;
  TaskRecord task = records.task(1, 2, TaskState::accepted);
  task.ended = kNow + 5;
  JobRecord job = records.job();
  Change change = records.change();
  Places(records.state).place(change, job, task);
  records.state.apply(change.batch);
  CHECK(task.order == 8);
  CHECK(task.round == 1);
  CHECK(records.round().state == RoundState::closing);
  CHECK(records.round().closed == kNow + 5);
}

TEST_CASE("places: results that arrive while a step closes fill the next steps in order") {
  Records records(buffered_job(4, 9, 2));
  records.round().state = RoundState::closing;
  const Places places(records.state);
  std::vector<std::int64_t> rounds;
  for (std::int64_t part = 0; part < 4; ++part) {
    TaskRecord task = records.task(part, 1, TaskState::accepted);
    records.state.tasks.erase(task.id);
    JobRecord job = records.job();
    Change change = records.change();
    places.place(change, job, task);
    CHECK(change.batch.rounds.empty());
    records.state.tasks.put(task);
    rounds.push_back(task.round);
  }
  CHECK(rounds == std::vector<std::int64_t>{2, 2, 3, 3});
  CHECK(places.next(records.job()) == 4);
  CHECK(places.queued_after(records.round()).size() == 4);
  CHECK(places.in_round(1, 3).size() == 2);
}

TEST_CASE("places: a stop makes queued results late and corrects all counts") {
  Records records(buffered_job(4, 9, 2));
  records.round().state = RoundState::closing;
  records.job().accepted = 2;
  records.state.members[{1, 1}] = records.state.member(1, 1);
  records.state.members[{1, 1}].taken = 2;
  for (const std::int64_t part : {0, 1})
    records.set(records.task(part, 1, TaskState::accepted), &TaskRecord::round, 1 + part);
  JobRecord job = records.job();
  Change change = records.change();
  Places(records.state).drop_queued(change, job, records.round());
  records.state.apply(change.batch);
  CHECK(job.accepted == 1);
  CHECK(records.state.member(1, 1).taken == 1);
  CHECK(records.state.member(1, 1).late == 1);
  CHECK(records.round().late == 1);
  CHECK(records.state.tasks.at("1-1-0-1").state == TaskState::accepted);
  CHECK(records.state.tasks.at("1-1-1-1").state == TaskState::late);
}

TEST_CASE("places: a round records the means over its results") {
  RoundRecord round;
  round.base = 5;
  TaskRecord task;
  for (const std::int64_t base : {5, 2}) {
    task.base = base;
    task.report.loss = static_cast<double>(base);
    add_result(round, task);
  }
  CHECK(round.taken == 2);
  CHECK(round.loss == 3.5);
  CHECK(round.staleness == 1.5);
}

}  // namespace frag::rounds
