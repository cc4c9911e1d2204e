// SPDX-License-Identifier: Apache-2.0
//
// Workers that fail or rest, and jobs that no worker can do.
#include <catch2/catch.hpp>

#include "tests/libfrag/rounds/campaign.h"

namespace frag::rounds {
namespace {

// Its job has a deadline of 20 s, and a lease of 10 s.
struct TroubledGrid : testing::Campaign {
  TroubledGrid() {
    JobSpec job = testing::job_of(2, 1, 3);
    job.deadline_s = 20;
    job.lease_s = 10;
    open(job);
  }

  void queue_another() {
    coordinator->open(coordinator->submit(testing::job_of(1, 1, 1), {"ben", true}), "digest", 1);
  }
  void fail(const std::string& name, FailureKind kind = FailureKind::of_job) {
    const std::int64_t id = worker(name);
    if (kind != FailureKind::retrying) return coordinator->give_up(id, ask(id), "no mirror", kind);
    coordinator->heartbeat(id, ask(id), {"no mirror"});
  }
  // The first reason to make way within a minute, in which `each_second` is called.
  std::string way_made(const std::function<void()>& each_second) {
    for (int second = 0; second < 60; ++second) {
      each_second();
      if (std::string why = coordinator->reason_to_make_way(); !why.empty()) return why;
      wait(1);
    }
    return "";
  }
  GridWorker listed(const std::string& name) const {
    const std::vector<GridWorker> all = coordinator->grid_workers();
    const auto found = std::ranges::find(all, name, &GridWorker::name);
    return found == all.end() ? GridWorker() : *found;
  }
};

}  // namespace

TEST_CASE("a killed worker is silent, then gone with one event, and has not left with its job") {
  TroubledGrid grid;
  const std::int64_t killed = grid.worker("killed"), steady = grid.worker("steady");
  grid.coordinator->give_up(killed, grid.ask(killed));
  const auto state_after = [&](int seconds) {
    for (int second = 0; second < seconds; ++second) {
      grid.wait(1);
      grid.coordinator->heartbeat(steady, grid.ask(steady), {});
    }
    return grid.status().workers.front().state;
  };
  CHECK(state_after(4) == "waiting");
  CHECK(state_after(2) == "silent");
  CHECK(state_after(8) == "gone");
  CHECK(std::ranges::count(grid.status().events, "gone", &EventStatus::kind) == 1);
  grid.coordinator->stop(1, "enough");
  CHECK(grid.status().workers.front().state == "gone");
  CHECK(grid.status().workers.back().state == "left");
}

TEST_CASE("a job that no worker can do makes way only if that helps another") {
  const auto kind = GENERATE(FailureKind::of_job, FailureKind::retrying, FailureKind::of_machine);
  const bool is_awaited = GENERATE(false, true), has_helper = GENERATE(false, true);
  TroubledGrid grid;
  if (is_awaited) grid.queue_another();
  const std::int64_t helper = has_helper ? grid.worker("helper") : 0;
  const Millis began = grid.now;
  const std::string why = grid.way_made([&] {
    if (has_helper) grid.ask(helper);
    grid.fail("desk", kind);
  });
  const bool makes_way = is_awaited && !has_helper && kind != FailureKind::of_machine;
  CHECK(why == (makes_way ? kNobodyCan + std::string("desk: no mirror") : ""));
  CHECK(grid.now - began == (makes_way ? 20'000 : 60'000));
  const JobStatus status = grid.coordinator->status(1);
  CHECK(status.workers.back().failure == "no mirror");
  CHECK((status.stranded.find("has failed") != std::string::npos) == !has_helper);
  CHECK(std::ranges::count(status.events, "failed", &EventStatus::kind) <= 1);
}

TEST_CASE("a job keeps its turn if its worker recovers, however long the task then takes") {
  const auto kind = GENERATE(FailureKind::of_job, FailureKind::retrying);
  TroubledGrid grid;
  grid.queue_another();
  grid.fail("desk", kind);
  const std::int64_t desk = grid.worker("desk");
  const std::string task = grid.ask(desk);
  CHECK(grid.way_made([&] { grid.coordinator->heartbeat(desk, task); }).empty());
  CHECK(grid.coordinator->status(1).workers.front().failure.empty());
}

TEST_CASE("a job keeps its turn while a worker that has delivered results for it rests") {
  const bool has_delivered = GENERATE(false, true);
  TroubledGrid grid;
  grid.queue_another();
  const std::int64_t night = grid.worker("night");
  if (has_delivered) grid.send(night, grid.ask(night));
  const std::string why = grid.way_made([&] {
    grid.coordinator->note_absence("night", {}, {"it is day"});
    grid.fail("desk");
  });
  CHECK(why.empty() == has_delivered);
}

TEST_CASE("a job keeps its turn while more workers rest than fail") {
  const int resting = GENERATE(1, 2);
  TroubledGrid grid;
  grid.queue_another();
  const std::string why = grid.way_made([&] {
    for (int i = 0; i < resting; ++i)
      grid.coordinator->note_absence("night" + std::to_string(i), {}, {"it is day"});
    grid.fail("desk");
  });
  CHECK(why.empty() == (resting == 2));
}

TEST_CASE("a worker that fails late in its task may try once more") {
  const int failures = GENERATE(1, 2);
  TroubledGrid grid;
  grid.queue_another();
  const std::int64_t desk = grid.worker("desk");
  for (int i = 0; i < failures; ++i) {
    const std::string task = grid.ask(desk);
    grid.wait(8);
    grid.coordinator->give_up(desk, task, "no memory", FailureKind::of_job);
  }
  const std::string task = grid.ask(desk);
  CHECK(grid.way_made([&] { grid.coordinator->heartbeat(desk, task); }).empty() == (failures == 1));
}

TEST_CASE("a job keeps its turn while there are no workers, but not without its weights") {
  TroubledGrid grid;
  grid.queue_another();
  CHECK(grid.way_made([] {}).empty());
  testing::Campaign other;
  other.coordinator->submit(testing::job_of(1, 1, 1));
  other.wait(1e6);
  CHECK(other.coordinator->reason_to_make_way().empty());
  other.coordinator->open(other.coordinator->submit(testing::job_of(1, 1, 1), {"", true}), "d", 1);
  CHECK_THAT(other.coordinator->reason_to_make_way(), Catch::Contains("first weights"));
}

TEST_CASE("a barred worker gets no task of that job, even if it joins again") {
  TroubledGrid grid;
  grid.coordinator->bar(1, "desk", "wrong numbers");
  CHECK(grid.ask(grid.worker("desk")).empty());
  CHECK(grid.listed("desk").reason == "wrong numbers");
  CHECK_FALSE(grid.ask(grid.worker("other")).empty());
  grid.coordinator->stop(1, "");
  grid.open(testing::job_of(1, 1, 1));
  CHECK_FALSE(grid.ask(grid.worker("desk")).empty());
}

TEST_CASE("the grid lists a worker while it works, rests and is gone, for a day") {
  TroubledGrid grid;
  const std::int64_t desk = grid.worker("desk");
  grid.coordinator->describe(desk, {"Linux\n", "cpu"});
  CHECK(grid.listed("desk").state == "waiting");
  const std::string task = grid.ask(desk);
  CHECK(grid.listed("desk").state == "working");
  grid.wait(2);
  grid.send(desk, task);
  grid.coordinator->note_absence("desk", {}, {"on battery"});
  const GridWorker resting = grid.listed("desk");
  CHECK(resting.state == "resting");
  CHECK(resting.speed == 300);
  CHECK(resting.machine.system == "Linux ");
  grid.wait(1);
  grid.worker("desk");
  CHECK(grid.listed("desk").reason.empty());
  grid.wait(600);
  CHECK(grid.listed("desk").state == "gone");
  grid.wait(86'400);
  CHECK(grid.coordinator->grid_workers().empty());
}

}  // namespace frag::rounds
