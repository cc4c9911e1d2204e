// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/jobs.h"

#include <catch2/catch.hpp>

#include "libfrag/base/error.h"
#include "tests/libfrag/rounds/records.h"

namespace frag::rounds {

using testing::job_of;
using testing::kNow;
using testing::Records;

TEST_CASE("jobs: at most one job is unfinished") {
  Records records(job_of(1, 1));
  const Jobs jobs(records.state);
  for (const JobState state : {JobState::awaiting_weights, JobState::open, JobState::paused}) {
    records.job().state = state;
    Change change = records.change();
    CHECK_THROWS_AS(jobs.submit(change, job_of(1, 1)), Error);
  }
  records.job().state = JobState::finished;
  Change change = records.change();
  CHECK(jobs.submit(change, job_of(1, 1, 5)) == 2);
  REQUIRE(change.batch.jobs.size() == 1);
  CHECK(change.batch.jobs[0].state == JobState::awaiting_weights);
  CHECK(change.batch.jobs[0].last_round == 5);
}

TEST_CASE("jobs: the first weights open round 1 and cannot be replaced") {
  Records records(job_of(1, 1));
  const Jobs jobs(records.state);
  records.job().state = JobState::finished;
  Change submitted = records.change();
  jobs.submit(submitted, job_of(1, 1));
  records.state.apply(submitted.batch);
  CHECK(jobs.awaits(2, "any"));
  Change opened = records.change();
  CHECK(jobs.open(opened, 2, "new", 100) == 1);
  records.state.apply(opened.batch);
  CHECK(records.state.rounds.at({2, 1}).base == 1);
  Change again = records.change();
  CHECK(jobs.open(again, 2, "new", 100) == 1);
  CHECK_THROWS_AS(jobs.open(again, 2, "other", 100), Error);
  CHECK(again.batch.empty());
}

TEST_CASE("jobs: a repeated pause or resume changes nothing") {
  Records records(job_of(1, 1));
  const Jobs jobs(records.state);
  Change none = records.change();
  jobs.resume(none, 1);
  CHECK(none.batch.empty());
  Change paused = records.change();
  jobs.pause(paused, 1, "why");
  records.state.apply(paused.batch);
  CHECK(records.job().reason == "why");
  jobs.pause(none, 1, "another");
  CHECK(none.batch.empty());
  Change resumed = records.change(kNow + 50'000);
  jobs.resume(resumed, 1);
  records.state.apply(resumed.batch);
  CHECK(records.job().reason.empty());
  CHECK(records.round().deadline == kNow + 150'000);
}

TEST_CASE("jobs: a closing round survives the first stop but not the second") {
  Records records(job_of(1, 1, 5));
  const Jobs jobs(records.state);
  const auto stop = [&](Records& all, const std::string& why) {
    Change change = all.change(kNow + 3);
    Jobs(all.state).stop(change, 1, why);
    all.state.apply(change.batch);
  };
  Records open = records;
  stop(open, "enough");
  CHECK(open.job().state == JobState::finished);
  CHECK(open.round().state == RoundState::stopped);
  CHECK(open.round().closed == kNow + 3);

  records.round().state = RoundState::closing;
  CHECK_FALSE(jobs.closes_last(1));
  stop(records, "enough");
  CHECK(records.job().state == JobState::open);
  CHECK(records.job().last_round == 1);
  CHECK(jobs.closes_last(1));
  stop(records, "lost");
  CHECK(records.job().reason == "lost");
  CHECK(records.round().state == RoundState::stopped);
}

TEST_CASE("jobs: an unknown job gives not_found") {
  const Records records(job_of(1, 1));
  Change change = records.change();
  CHECK_THROWS_WITH(Jobs(records.state).pause(change, 2, ""), "there is no job 2");
}

TEST_CASE("jobs: a job ends as stopped, unless its own rule ends it") {
  const auto stopped = [](StopCause cause) {
    Records records(job_of(1, 1, 5));
    Change change = records.change();
    Jobs(records.state).stop(change, 1, "why", cause);
    return change.batch.jobs.at(0).stopped;
  };
  CHECK(stopped(StopCause::other));
  CHECK_FALSE(stopped(StopCause::rule));
}

}  // namespace frag::rounds
