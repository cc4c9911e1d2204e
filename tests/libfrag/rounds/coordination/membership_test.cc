// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/membership.h"

#include <catch2/catch.hpp>

#include "libfrag/base/error.h"
#include "tests/libfrag/rounds/records.h"

namespace frag::rounds {

using testing::job_of;
using testing::kNow;
using testing::Records;

TEST_CASE("membership: a name belongs to one worker, and only its newest token is valid") {
  Records records(job_of(1, 1));
  const Membership membership(records.state);
  const auto join = [&](const std::string& name) {
    Change change = records.change();
    const Joined joined = membership.join(change, name, "anna");
    records.state.apply(change.batch);
    return joined;
  };
  const Joined first = join("new"), second = join("new"), other = join("other");
  CHECK(first.worker == 4);
  CHECK(second.worker == 4);
  CHECK(other.worker == 5);
  CHECK_FALSE(membership.worker_of(first.token));
  CHECK(membership.worker_of(second.token) == 4);
  CHECK(membership.named("new")->joined_by == "anna");
  CHECK(membership.named("unknown") == nullptr);
}

TEST_CASE("membership: a worker that joins again has no job until it enters one") {
  Records records(job_of(1, 1));
  const Membership membership(records.state);
  Change change = records.change();
  membership.join(change, "a", "");
  records.state.apply(change.batch);
  CHECK(records.state.workers.at(1).job == 0);
  Change entered = records.change();
  membership.enter(entered, 1, 1);
  records.state.apply(entered.batch);
  CHECK(records.state.workers.at(1).job == 1);
  CHECK(records.state.members.contains({1, 1}));
}

TEST_CASE("membership: a name must be printable and at most 200 bytes long") {
  const Records records(job_of(1, 1));
  const Membership membership(records.state);
  for (const std::string& name : {std::string(), std::string(201, 'x'), std::string("a\nb")}) {
    Change change = records.change();
    CHECK_THROWS_AS(membership.join(change, name, ""), Error);
    CHECK(change.batch.empty());
  }
}

TEST_CASE("membership: a worker is here for its job's lease length, or 30 seconds without a job") {
  Records records(job_of(1, 1));
  records.state.workers.at(2).job = 0;
  Membership membership(records.state);
  CHECK_FALSE(membership.is_here(1, kNow));
  CHECK_FALSE(membership.last_heard(1));
  membership.hear(1, 5'000, kNow);
  membership.hear(2, 0, kNow);
  CHECK(membership.is_here(1, kNow + 14'999));
  CHECK_FALSE(membership.is_here(1, kNow + 15'000));
  CHECK(membership.here(kNow + 29'999)(2));
  CHECK_FALSE(membership.here(kNow + 30'000)(2));
  CHECK(membership.last_heard(1) == kNow);
}

TEST_CASE("membership: a rest ends at the given time") {
  const Records records(job_of(1, 1));
  Membership membership(records.state);
  membership.rest(1, kNow + 10);
  membership.rest(2, kNow + 20);
  CHECK(membership.next_end_of_rest() == kNow + 10);
  CHECK_FALSE(membership.end_rests(kNow + 9));
  CHECK(membership.end_rests(kNow + 10));
  CHECK_FALSE(membership.is_resting(1));
  CHECK(membership.is_resting(2));
  membership.end_rest(2);
  CHECK_FALSE(membership.next_end_of_rest());
}

TEST_CASE("membership: workers that have gone make room for new ones, except those of the job") {
  Records records(job_of(1, 1));
  Membership membership(records.state);
  const auto join = [&](const std::string& name, Millis now) {
    Change change = records.change(now);
    const std::int64_t worker = membership.join(change, name, "").worker;
    records.state.apply(change.batch);
    membership.hear(worker, 0, now);
    for (const std::int64_t gone : change.batch.forgotten) membership.forget(gone);
    return worker;
  };
  MemberRecord member;
  member.job = 1;
  member.worker = 1;
  member.taken = 1;
  records.state.members[{1, 1}] = member;
  std::int64_t newest = 0;
  for (std::size_t i = 0; i < Membership::kUsualWorkers; ++i)
    newest = join("w" + std::to_string(i), kNow);
  CHECK(records.state.workers.size() == Membership::kUsualWorkers + 1);  // "b" and "c" never spoke
  CHECK(join("late", kNow + 60'000) == newest + 1);
  CHECK(records.state.workers.size() == Membership::kUsualWorkers);
  CHECK(records.state.workers.contains(1));
}

TEST_CASE("membership: more workers than the limit are refused, but known ones may come back") {
  Records records(job_of(1, 1));
  Membership membership(records.state);
  for (std::int64_t id = 4; id <= static_cast<std::int64_t>(Membership::kMostWorkers); ++id) {
    records.state.workers[id] = {id, "w" + std::to_string(id), "", 1, ""};
    membership.hear(id, 0, kNow);
  }
  for (const std::int64_t id : {1, 2, 3}) membership.hear(id, 0, kNow);
  Change change = records.change();
  CHECK_THROWS_WITH(membership.join(change, "new", ""), Catch::Contains("10000 workers"));
  CHECK(membership.join(change, "a", "").worker == 1);
}

}  // namespace frag::rounds
