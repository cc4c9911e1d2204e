// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/queue.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/rounds/campaign.h"

namespace frag::rounds {
namespace {

struct Department : testing::Campaign {
  std::int64_t enqueue(const std::string& owner) const {
    const std::int64_t job = coordinator->submit(testing::job_of(1, 1, 1), {owner, true});
    coordinator->open(job, "weights of " + std::to_string(job), 100);
    return job;
  }

  // Starts the job that is due, and returns it.
  std::int64_t start() const {
    const std::int64_t job = coordinator->due().value_or(0);
    coordinator->start(job);
    return job;
  }

  std::int64_t run_next() {
    const std::int64_t job = start();
    do_round(worker("desk"));
    return job;
  }
};

}  // namespace

TEST_CASE("queue: owners take turns, also across restarts") {
  Department grid;
  for (const char* owner : {"anna", "anna", "anna", "ben", "ben"}) grid.enqueue(owner);
  std::vector<std::int64_t> order{grid.run_next(), grid.run_next()};
  const std::int64_t newcomer = grid.enqueue("cleo");
  CHECK(grid.coordinator->status(newcomer).ahead == 0);
  CHECK(grid.coordinator->status(3).ahead == 3);
  while (grid.coordinator->due()) {
    grid.restart();
    order.push_back(grid.run_next());
    CHECK(grid.coordinator->newest_job() == order.back());
    CHECK(grid.status().state == "finished");
  }
  CHECK(order == std::vector<std::int64_t>{1, 4, newcomer, 2, 5, 3});
}

TEST_CASE("queue: a job outside it is refused while others run or wait, but not the reverse") {
  Department grid;
  const auto is_refused = [&] {
    return Department::refused([&] { grid.open(testing::job_of(1, 1, 1)); });
  };
  grid.coordinator->submit(testing::job_of(1, 1, 1), {"never sends weights", true});
  CHECK_FALSE(is_refused());
  const std::int64_t queued = grid.enqueue("anna");
  CHECK_FALSE(grid.coordinator->due());
  grid.do_round(grid.worker("desk"));
  CHECK(is_refused());
  CHECK(grid.start() == queued);
  CHECK(is_refused());
}

TEST_CASE("queue: stopping a waiting job leaves the running one alone") {
  Department grid;
  const std::int64_t running = grid.enqueue("anna"), waiting = grid.enqueue("ben");
  const std::int64_t other = grid.enqueue("ben");
  grid.start();
  const auto worker = grid.worker("desk");
  const std::string task = grid.ask(worker);
  grid.coordinator->stop(waiting, "not needed");
  grid.wait(11);
  grid.coordinator->advance();
  CHECK(grid.status().events.back().kind == "silent");  // its lease was still watched
  grid.send(worker, task);
  grid.coordinator->stop(other, "not needed");
  grid.close();
  CHECK(shown_state(grid.coordinator->status(running)) == "finished");
  CHECK(shown_state(grid.coordinator->status(other)) == "stopped");
  CHECK_FALSE(grid.coordinator->due());
}

TEST_CASE("queue: a removed job is gone, and its numbers are not used again") {
  Department grid;
  grid.enqueue("anna");
  grid.enqueue("anna");
  grid.run_next();
  CHECK(Department::refused([&] { grid.coordinator->remove(2); }));
  grid.run_next();
  const std::int64_t version = grid.coordinator->next_version();
  grid.coordinator->remove(2);
  grid.restart();
  CHECK_THROWS_WITH(grid.coordinator->status(2), "job 2 was removed");
  CHECK(grid.coordinator->newest_job() == 1);
  CHECK(grid.coordinator->next_version() == version);
  CHECK(grid.enqueue("anna") == 3);
  CHECK(grid.run_next() == 3);
}

TEST_CASE("queue: the workers of a removed job learn that it has ended") {
  Department grid;
  for (const char* owner : {"anna", "anna", "ben", "ben"}) grid.enqueue(owner);
  for (int job = 0; job < 3; ++job) grid.run_next();
  const std::int64_t last = grid.start(), worker = grid.worker("desk");
  const std::string task = grid.ask(worker);
  grid.coordinator->stop(last, "");
  grid.coordinator->remove(last);
  CHECK(grid.heartbeat_refused(worker, task));
  CHECK(grid.send_refused(worker, task));
  CHECK(grid.coordinator->next_task(worker, 0).kind == OfferKind::finished);
  CHECK(grid.coordinator->newest_job() == 2);  // it ran after job 3
}

TEST_CASE("queue: a job outside it that never gets its weights is stranded") {
  Department grid;
  grid.wait(500);
  grid.coordinator->submit(testing::job_of(1, 1));
  CHECK(grid.coordinator->stranded().empty());
  grid.wait(101);
  CHECK_THAT(grid.coordinator->stranded(), Catch::Contains("first weights"));
}

TEST_CASE("a job is stranded without workers, or if they deliver nothing") {
  testing::Campaign campaign(testing::job_of(1, 1));
  CHECK(campaign.status().stranded.empty());
  campaign.wait(11);
  CHECK(campaign.status().stranded == "no worker is connected");
  const auto worker = campaign.worker("desk");
  const std::string task = campaign.ask(worker);
  CHECK(campaign.status().stranded.empty());
  for (int beat = 0; beat < 10; ++beat) {
    campaign.wait(9);
    campaign.coordinator->heartbeat(worker, task);
  }
  CHECK_THAT(campaign.status().stranded, Catch::Contains("reaches the dataset"));
  campaign.send(worker, task);
  campaign.close();
  CHECK(campaign.status().stranded.empty());
}

}  // namespace frag::rounds
