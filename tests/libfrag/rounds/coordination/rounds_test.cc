// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/rounds.h"

#include <catch2/catch.hpp>

#include "libfrag/base/error.h"
#include "tests/libfrag/rounds/records.h"

namespace frag::rounds {

using testing::buffered_job;
using testing::job_of;
using testing::kNow;
using testing::Records;

TEST_CASE("rounds: results are ordered by part, or by acceptance with an asynchronous rule") {
  for (const bool asynchronous : {false, true}) {
    Records records(asynchronous ? buffered_job(2, 3, 2) : job_of(2, 1));
    records.set(records.task(0, 1, TaskState::accepted), &TaskRecord::order, 2);
    records.set(records.task(1, 2, TaskState::accepted), &TaskRecord::order, 1);
    records.round().state = RoundState::closing;
    const auto closing = Rounds(records.state).closing();
    REQUIRE(closing);
    CHECK(closing->version == 1);
    REQUIRE(closing->results.size() == 2);
    CHECK(closing->results[0].task == (asynchronous ? "1-1-1-1" : "1-1-0-1"));
  }
}

TEST_CASE("rounds: closing a round opens the next one, or ends the job after the last") {
  Records records(job_of(1, 1, 2));
  const Rounds rounds(records.state);
  for (const std::int64_t number : {1, 2}) {
    records.round(number).state = RoundState::closing;
    Change change = records.change(kNow + 7);
    rounds.close(change, *rounds.closing(), "digest", 100, {10, 20});
    records.state.apply(change.batch);
    CHECK(records.round(number).received == 10);
    CHECK(rounds.last_closed(1) == number);
  }
  CHECK(records.round(2).base == 1);
  CHECK(records.round(2).opened == kNow + 7);
  CHECK(records.job().weights == 2);
  CHECK(records.job().state == JobState::finished);
  CHECK(records.state.rounds.size() == 2);
}

TEST_CASE("rounds: only the round that is closing can be closed") {
  Records records(job_of(1, 1, 2));
  const Rounds rounds(records.state);
  records.round().state = RoundState::closing;
  Closing closing = *rounds.closing();
  closing.version = 2;
  Change change = records.change();
  CHECK_THROWS_AS(rounds.close(change, closing, "digest", 100, {}), Error);
  records.round().state = RoundState::open;
  closing.version = 1;
  CHECK_THROWS_AS(rounds.close(change, closing, "digest", 100, {}), Error);
  CHECK(change.batch.empty());
}

TEST_CASE("rounds: with an asynchronous rule, held leases move into the next step") {
  Records records(buffered_job(3, 3, 1));
  records.task(0, 1);
  records.task(1, 2, TaskState::dead);
  records.set(records.task(2, 3, TaskState::accepted), &TaskRecord::round, 2);
  records.round().state = RoundState::closing;
  const Rounds rounds(records.state);
  Change change = records.change();
  rounds.close(change, *rounds.closing(), "digest", 100, {});
  records.state.apply(change.batch);
  CHECK(records.state.tasks.at("1-1-0-1").round == 2);
  CHECK(records.state.tasks.at("1-1-1-1").round == 1);
  CHECK(records.round(2).taken == 1);
  CHECK(records.round(2).state == RoundState::closing);
}

TEST_CASE("rounds: a deadline takes effect only in a running synchronous job, after the grace") {
  Records records(job_of(1, 1));
  const Rounds rounds(records.state);
  CHECK(rounds.deadline(0) == kNow + 100'000);
  CHECK(rounds.deadline(kNow + 200'000) == kNow + 200'000);
  records.job().state = JobState::paused;
  CHECK_FALSE(rounds.deadline(0));
  CHECK_FALSE(Rounds(Records(buffered_job(1, 2, 1)).state).deadline(0));
}

TEST_CASE("rounds: a deadline below the quorum extends, closes or pauses, as the job says") {
  const auto pass = [](BelowQuorum how, std::int64_t taken) {
    JobSpec spec = job_of(3, 1);
    spec.below_quorum = how;
    spec.at_least = 2;
    Records records(spec);
    records.task(0, 1);
    records.round().taken = taken;
    Change change = records.change(kNow + 250'000);
    Rounds(records.state).pass_deadline(change);
    records.state.apply(change.batch);
    return records;
  };
  Records extended = pass(BelowQuorum::extend, 2);
  CHECK(extended.round().deadline == kNow + 300'000);
  CHECK(extended.round().extended == 1);
  CHECK(extended.state.tasks.at("1-1-0-1").state == TaskState::overdue);
  CHECK(extended.job().state == JobState::open);
  CHECK(pass(BelowQuorum::close, 2).round().state == RoundState::closing);
  CHECK(pass(BelowQuorum::close, 1).round().state == RoundState::open);
  CHECK(pass(BelowQuorum::pause, 2).job().state == JobState::paused);
}

TEST_CASE("rounds: after the clock was set back, a deadline is at most one length away") {
  Records records(job_of(1, 1));
  const Rounds rounds(records.state);
  Change same = records.change();
  rounds.shorten_deadline(same);
  CHECK(same.batch.empty());
  Change earlier = records.change(kNow - 86'400'000);
  rounds.shorten_deadline(earlier);
  records.state.apply(earlier.batch);
  CHECK(records.round().deadline == kNow - 86'300'000);
}

}  // namespace frag::rounds
