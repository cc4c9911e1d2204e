// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/speeds.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/rounds/campaign.h"
#include "tests/libfrag/rounds/records.h"

namespace frag::rounds {
namespace {

using testing::Campaign;
using testing::kNow;
using testing::Records;

JobSpec job_by_speed(std::int64_t nodes, double quorum, std::int64_t rounds = 2) {
  JobSpec spec = testing::job_of(nodes, quorum, rounds);
  spec.work = Work::speed;
  spec.sample.count = 600;
  spec.deadline_s = 1e6;
  return spec;
}

// Behaves like `fragtrain worker`: it drops its task when a heartbeat says that the round is over.
struct PacedWorker {
  std::int64_t id = 0;
  double full_task_s = 0;
  std::string task = {};
  Millis ends = 0, beats = 0;

  // True if a result counted.
  bool act(Campaign& campaign) {
    constexpr double kMovingWeightsS = 0.3;
    constexpr Millis kBeat = 3'000;
    if (task.empty()) {
      const Offer<Lease> offer = campaign.coordinator->next_task(id, 0);
      if (offer.kind != OfferKind::task) return false;
      const auto share = static_cast<double>(offer.lease.sample.count.value_or(0)) / 600;
      task = offer.lease.task;
      ends = campaign.now + static_cast<Millis>(1000 * (kMovingWeightsS + share * full_task_s));
      beats = campaign.now + kBeat;
    }
    if (campaign.now >= ends) return !campaign.send_refused(id, std::exchange(task, ""));
    if (campaign.now < beats) return false;
    beats += kBeat;
    if (campaign.heartbeat_refused(id, task)) task.clear();
    return false;
  }
};

}  // namespace

TEST_CASE("speeds: the count follows the speed relative to the fastest worker here") {
  Records records(job_by_speed(3, 1));
  for (const auto& [worker, speed] : {std::pair(1, 1.0), std::pair(2, 4.0), std::pair(3, 400.0)}) {
    MemberRecord member = records.state.member(1, worker);
    member.speed = speed;
    records.state.members[{1, worker}] = member;
  }
  const auto count = [&](std::int64_t worker, std::int64_t last_here) {
    const auto is_here = [&](std::int64_t other) { return other <= last_here; };
    return Speeds(records.state).count_for(records.job(), worker, is_here, kNow);
  };
  CHECK(count(1, 2) == 150);
  CHECK(count(1, 3) == 30);
  CHECK(count(2, 2) == 600);
  CHECK(count(4, 2) == 0);  // its speed is unknown: as many as the job says
}

TEST_CASE("speeds: a task that the quorum does not need is sized to the time that is left") {
  Records records(job_by_speed(3, 0.6));
  MemberRecord member = records.state.member(1, 3);
  member.speed = 60;
  records.state.members[{1, 3}] = member;
  const auto count_after = [&](Millis wait) {
    const auto all = [](std::int64_t) { return true; };
    return Speeds(records.state).count_for(records.job(), 3, all, kNow + wait);
  };
  records.task(0, 1);
  CHECK(count_after(4'000) == 600);
  records.task(1, 2);
  CHECK(count_after(4'000) == 360);
  CHECK(count_after(60'000) == 30);
}

TEST_CASE("speeds: a worker that is three times slower counts in most rounds") {
  const double seconds = GENERATE(0.6, 4.0, 20.0);  // shorter and longer than a heartbeat's period
  CAPTURE(seconds);
  constexpr std::int64_t kRounds = 25, kLearning = 5;
  Campaign campaign(job_by_speed(5, 0.8, kRounds));
  std::vector<PacedWorker> workers;
  for (const double slowness : {1.0, 1.01, 1.02, 1.03, 3.0})
    workers.push_back({campaign.worker(std::to_string(slowness)), slowness * seconds});
  std::int64_t closed = 0, counted = 0;
  for (; closed < kRounds; campaign.now += 5) {
    for (PacedWorker& worker : workers) {
      if (worker.act(campaign) && &worker == &workers.back() && closed >= kLearning) ++counted;
    }
    if (!campaign.coordinator->closing()) continue;
    campaign.close();
    ++closed;
  }
  CHECK(2 * counted >= kRounds - kLearning);
}

}  // namespace frag::rounds
