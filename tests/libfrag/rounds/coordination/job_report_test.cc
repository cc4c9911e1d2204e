// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/job_report.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/rounds/records.h"

namespace frag::rounds {

using testing::kNow;
using testing::measured_job;
using testing::Records;

TEST_CASE("job report: a worker is training, measuring, waiting, gone, or has left with its job") {
  Records records(measured_job(9));
  records.closed(1);
  records.state.members[{1, 1}] = records.state.member(1, 1);
  records.state.members[{1, 2}] = records.state.member(1, 2);
  records.state.workers.at(3).job = 0;
  Leases leases(records.state);
  Membership membership(records.state);
  Measurements measurements(records.state);
  const JobReport report(records.state, leases, membership, measurements);
  const auto states = [&](Millis now) {
    std::vector<std::string> list;
    for (const WorkerStatus& worker : report.status(1, 9, {}, now).workers)
      list.push_back(worker.state);
    return list;
  };
  membership.restart(kNow);
  measurements.claim(records.state.weights.at(1), 2, kNow);
  records.task(0, 1);
  CHECK(states(kNow) == std::vector<std::string>{"training", "measuring", "waiting"});
  CHECK(states(kNow + 10'000) == std::vector<std::string>{"training", "gone", "silent"});
  records.state.tasks = {};
  CHECK(states(kNow) == std::vector<std::string>{"waiting", "measuring", "waiting"});
  records.job().state = JobState::finished;  // now it lists only its members, and none waits
  CHECK(states(kNow) == std::vector<std::string>{"left", "measuring"});
  records.round(1).closed = kNow + 10'000;  // the worker was silent by then
  CHECK(states(kNow + 10'000).front() == "gone");
}

TEST_CASE("job report: traffic counts for the round that is not over") {
  Records records(measured_job(9));
  records.closed(1);
  records.round(1).received = 5;
  RoundRecord open = records.round(1);
  open.round = 2;
  open.state = RoundState::open;
  open.received = 0;
  records.state.rounds[{1, 2}] = open;
  const Leases leases(records.state);
  const Membership membership(records.state);
  const Measurements measurements(records.state);
  const JobReport report(records.state, leases, membership, measurements);
  const JobStatus status = report.status(1, 1, {10, 20}, kNow + 1'500);
  REQUIRE(status.history.size() == 1);
  CHECK(status.history[0].received == 10);
  CHECK(status.history[0].seconds == 1.5);
  CHECK(status.earlier.received == 5);
}

}  // namespace frag::rounds
