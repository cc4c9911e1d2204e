// SPDX-License-Identifier: Apache-2.0
//
// Jobs, workers, leases and deadlines.
#include "libfrag/rounds/coordinator.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/rounds/campaign.h"

namespace frag::rounds {

using testing::Campaign;
using testing::job_of;

TEST_CASE("a status limited to a few rounds sums up the earlier ones") {
  Campaign campaign(job_of(1, 1, 5));
  const auto worker = campaign.worker("a");
  for (int round = 1; round <= 3; ++round) {
    campaign.send(worker, campaign.ask(worker));
    campaign.coordinator->count_bytes(100, 200);
    campaign.close();
  }
  const JobStatus all = campaign.status();
  const JobStatus few = campaign.coordinator->status(all.job, 2);
  REQUIRE(few.history.size() == 2);
  CHECK(few.history[0].round == 3);
  CHECK(few.earlier.closed == 2);
  CHECK(few.earlier.received == 200);
  CHECK(totals_of(few).taken == 3);
  CHECK(totals_of(few).sent == totals_of(all).sent);
}

TEST_CASE("a worker is here until one lease length after it was last heard from") {
  Campaign campaign(job_of(1, 1));
  campaign.coordinator->join("a", "anna");
  REQUIRE(campaign.coordinator->here("a"));
  CHECK(campaign.coordinator->here("a")->joined_by == "anna");
  CHECK_FALSE(campaign.coordinator->here("b"));
  campaign.wait(31);
  CHECK_FALSE(campaign.coordinator->here("a"));
}

TEST_CASE("a job awaits its weights, then is open, then finished after its last round") {
  Campaign campaign;
  const auto job = campaign.coordinator->submit(job_of(1, 1, 1));
  CHECK(campaign.status().state == "awaiting_weights");
  campaign.coordinator->open(job, "digest", 10);
  CHECK(campaign.status().state == "open");
  CHECK(campaign.coordinator->state_of(job) == "open");
  CHECK_THROWS_AS(campaign.coordinator->state_of(job + 1), Error);
  const auto worker = campaign.worker("a");
  campaign.send(worker, campaign.ask(worker));
  campaign.close();
  CHECK(campaign.status().state == "finished");
}

TEST_CASE("a job is refused while another is unfinished") {
  Campaign campaign;
  const auto job = campaign.coordinator->submit(job_of(1, 1));
  CHECK(Campaign::refused([&] { campaign.coordinator->submit(job_of(1, 1)); }));
  campaign.coordinator->open(job, "digest", 10);
  CHECK(Campaign::refused([&] { campaign.coordinator->submit(job_of(1, 1)); }));
}

TEST_CASE("a job accepts its first weights again, but no others") {
  Campaign campaign;
  const auto job = campaign.coordinator->submit(job_of(1, 1));
  const auto version = campaign.coordinator->open(job, "digest", 10);
  CHECK(campaign.coordinator->open(job, "digest", 10) == version);
  CHECK(Campaign::refused([&] { campaign.coordinator->open(job, "other", 10); }));
}

TEST_CASE("two jobs never share a version number") {
  Campaign campaign(job_of(1, 1, 1));
  const auto worker = campaign.worker("a");
  campaign.send(worker, campaign.ask(worker));
  campaign.close();
  CHECK(campaign.coordinator->weights(1)->round == 1);
  const auto second = campaign.open(job_of(1, 1, 1));
  CHECK(campaign.coordinator->status(second).weights == 2);
}

TEST_CASE("a lease has all settings that a worker needs") {
  JobSpec job = job_of(4, 1);
  job.mirrors = {"http://127.0.0.1:1"};
  job.sample.seed = 9;
  Campaign campaign(job);
  campaign.ask(campaign.worker("a"));
  const Lease lease = campaign.coordinator->next_task(campaign.worker("b"), 0).lease;
  CHECK(lease.task == "1-1-1-1");
  CHECK(lease.weights == 0);
  CHECK(lease.mirrors == job.mirrors);
  CHECK(lease.sample.seed == 9);
  CHECK(lease.sample.round == 1);
  CHECK(lease.sample.part == 1);
  CHECK(lease.sample.parts == 4);
}

TEST_CASE("a lease has the class weights of its own part only") {
  JobSpec job = job_of(2, 1);
  job.sample.parts = 2;
  job.sample.part_weights = {{{"a", 1}, {"b", 3}}, {{"a", 3}, {"b", 1}}};
  Campaign campaign(job);
  campaign.ask(campaign.worker("a"));
  const Lease lease = campaign.coordinator->next_task(campaign.worker("b"), 0).lease;
  CHECK(lease.sample.part_weights.empty());
  CHECK(lease.sample.balance == Balance::weighted);
  CHECK(lease.sample.class_weights == ClassWeights{{"a", 3}, {"b", 1}});
}

TEST_CASE("each part is handed out once, lowest first") {
  Campaign campaign(job_of(3, 1));
  CHECK(campaign.ask(campaign.worker("a")) == "1-1-0-1");
  CHECK(campaign.ask(campaign.worker("b")) == "1-1-1-1");
  CHECK(campaign.ask(campaign.worker("c")) == "1-1-2-1");
  CHECK(campaign.ask(campaign.worker("d")) == "");
}

TEST_CASE("a worker that asks again gets the task that it already holds") {
  Campaign campaign(job_of(3, 1));
  const auto worker = campaign.worker("a");
  const std::string task = campaign.ask(worker);
  CHECK(campaign.ask(worker) == task);
}

TEST_CASE("a single worker can do all parts of a round") {
  Campaign campaign(job_of(3, 1));
  const auto worker = campaign.worker("a");
  for (int part = 0; part < 3; ++part) campaign.send(worker, campaign.ask(worker));
  CHECK(campaign.coordinator->closing()->results.size() == 3);
}

TEST_CASE("a lease without heartbeats dies, and its part goes to another worker") {
  Campaign campaign(job_of(1, 1));
  campaign.ask(campaign.worker("a"));
  const auto other = campaign.worker("b");
  campaign.wait(9.9);
  CHECK(campaign.ask(other) == "");
  campaign.wait(0.1);
  CHECK(campaign.ask(other) == "1-1-0-2");
  CHECK(campaign.round().reissued == 1);
}

TEST_CASE("heartbeats keep a lease alive") {
  Campaign campaign(job_of(1, 1));
  const auto worker = campaign.worker("a");
  const std::string task = campaign.ask(worker);
  for (int i = 0; i < 5; ++i) {
    campaign.wait(9);
    CHECK(campaign.coordinator->heartbeat(worker, task) == 10);
  }
  CHECK(campaign.ask(campaign.worker("b")) == "");
}

TEST_CASE("a heartbeat revives a dead lease if its part is still free") {
  Campaign campaign(job_of(1, 1));
  const auto worker = campaign.worker("a");
  const std::string task = campaign.ask(worker);
  campaign.wait(50);
  CHECK_FALSE(campaign.heartbeat_refused(worker, task));
  CHECK(campaign.ask(campaign.worker("b")) == "");
}

TEST_CASE("a heartbeat is refused if another worker has the part") {
  Campaign campaign(job_of(1, 1));
  const auto worker = campaign.worker("a");
  const std::string task = campaign.ask(worker);
  campaign.wait(50);
  campaign.ask(campaign.worker("b"));
  CHECK(campaign.heartbeat_refused(worker, task));
}

TEST_CASE("a heartbeat for another worker's task is refused") {
  Campaign campaign(job_of(2, 1));
  const std::string task = campaign.ask(campaign.worker("a"));
  CHECK(campaign.heartbeat_refused(campaign.worker("b"), task));
}

TEST_CASE("a worker that joins again under its name gets a new token and loses its lease") {
  Campaign campaign(job_of(1, 1));
  const Joined first = campaign.coordinator->join("a");
  campaign.ask(first.worker);
  const Joined second = campaign.coordinator->join("a");
  CHECK(second.worker == first.worker);
  CHECK(campaign.coordinator->worker_of(second.token) == first.worker);
  CHECK(campaign.coordinator->worker_of(first.token) == std::nullopt);
  CHECK(campaign.ask(campaign.worker("b")) == "1-1-0-2");
}

TEST_CASE("a part is free again as soon as its worker gives up the task") {
  Campaign campaign(job_of(1, 1));
  const std::int64_t a = campaign.worker("a"), b = campaign.worker("b");
  const std::string task = campaign.ask(a);
  campaign.coordinator->give_up(b, task);  // not its own
  CHECK(campaign.ask(b).empty());
  campaign.coordinator->give_up(a, task);
  campaign.coordinator->give_up(a, task);
  CHECK(campaign.ask(b) == "1-1-0-2");
  campaign.coordinator->give_up(a, task);
  CHECK(campaign.ask(b) == "1-1-0-2");
}

TEST_CASE("only the digest of a token is stored") {
  Campaign campaign;
  const Joined joined = campaign.coordinator->join("a");
  CHECK(campaign.coordinator->records().workers[0].token_sha256 == sha256_hex(joined.token));
}

TEST_CASE("a worker's name must be printable and not too long") {
  Campaign campaign;
  const std::string name = GENERATE(as<std::string>{}, "", "a\nb", std::string(201, 'x'));
  CHECK_THROWS_AS(campaign.coordinator->join(name), Error);
}

TEST_CASE("a worker without a job enters the next one that opens") {
  Campaign campaign;
  const auto worker = campaign.worker("a");
  CHECK(campaign.ask(worker) == "");
  campaign.open(job_of(1, 1));
  CHECK(campaign.ask(worker) == "1-1-0-1");
}

TEST_CASE("a worker stays finished after its job until it joins again") {
  Campaign campaign(job_of(1, 1, 1));
  const auto worker = campaign.worker("a");
  campaign.send(worker, campaign.ask(worker));
  campaign.close();
  campaign.open(job_of(1, 1, 1));
  CHECK(campaign.coordinator->next_task(worker, 0).kind == OfferKind::finished);
  campaign.worker("a");
  CHECK(campaign.ask(worker) == "2-1-0-1");
}

TEST_CASE("at the deadline, a round below its quorum is extended by its length") {
  Campaign campaign(job_of(2, 1));
  const auto worker = campaign.worker("a");
  campaign.send(worker, campaign.ask(worker));
  campaign.wait(100);
  campaign.coordinator->advance();
  CHECK(campaign.round().extended == 1);
  CHECK(campaign.round().taken == 1);
  CHECK(campaign.coordinator->next_due() == campaign.now + 100'000);
}

TEST_CASE("after the deadline a held part may have a second lease, and the first result counts") {
  Campaign campaign(job_of(1, 1));
  const auto slow = campaign.worker("slow");
  const auto quick = campaign.worker("quick");
  const std::string task = campaign.ask(slow);
  for (int i = 0; i < 11; ++i) {
    campaign.wait(9.5);
    campaign.coordinator->heartbeat(slow, task);
  }
  const std::string second = campaign.ask(quick);
  CHECK(second == "1-1-0-2");
  CHECK_FALSE(campaign.heartbeat_refused(slow, task));
  SECTION("from the slow worker") {
    CHECK(campaign.send(slow, task) == Verdict::accepted);
    CHECK(campaign.send_refused(quick, second));
  }
  SECTION("from the quick worker") {
    CHECK(campaign.send(quick, second) == Verdict::accepted);
    CHECK(campaign.send_refused(slow, task));
  }
}

TEST_CASE("a worker that lost its part to another's result gets a different part") {
  Campaign campaign(job_of(3, 1));
  const auto slow = campaign.worker("slow");
  const auto slower = campaign.worker("slower");
  const auto quick = campaign.worker("quick");
  const std::string task = campaign.ask(slow);
  const std::string other = campaign.ask(slower);
  campaign.send(quick, campaign.ask(quick));
  for (int i = 0; i < 11; ++i) {
    campaign.wait(9.5);
    campaign.coordinator->heartbeat(slow, task);
    campaign.coordinator->heartbeat(slower, other);
  }
  const std::string again = campaign.ask(quick);
  CHECK(again == "1-1-0-2");
  campaign.send(quick, again);
  CHECK(campaign.heartbeat_refused(slow, task));
  CHECK(campaign.ask(slow) == "1-1-1-2");
}

TEST_CASE("leases survive a restart of the aggregator") {
  Campaign campaign(job_of(1, 1));
  const auto worker = campaign.worker("a");
  const std::string task = campaign.ask(worker);
  campaign.wait(60);
  campaign.restart();
  campaign.wait(9);
  CHECK(campaign.ask(campaign.worker("b")) == "");
  CHECK_FALSE(campaign.heartbeat_refused(worker, task));
}

TEST_CASE("the status shows which workers train, wait or are gone") {
  Campaign campaign(job_of(1, 1));
  const auto worker = campaign.worker("a");
  const auto waiting = campaign.worker("b");
  const std::string task = campaign.ask(worker);
  campaign.coordinator->next_task(waiting, 25'000);
  CHECK(campaign.status().workers[0].state == "training");
  CHECK(campaign.status().workers[1].state == "waiting");
  campaign.wait(30);
  campaign.coordinator->advance();
  CHECK(campaign.status().workers[0].state == "gone");
  CHECK(campaign.status().workers[1].state == "waiting");
  campaign.wait(30);
  CHECK(campaign.status().workers[1].state == "gone");
}

TEST_CASE("openings() increases whenever a waiting worker may get a task") {
  Campaign campaign(job_of(1, 1));
  const auto worker = campaign.worker("a");
  const std::string task = campaign.ask(worker);
  const auto before = campaign.coordinator->openings();
  SECTION("a lease dies") {
    campaign.wait(11);
  }
  SECTION("the deadline passes") {
    for (int i = 0; i < 11; ++i) {
      campaign.wait(9.5);
      if (i < 10) campaign.coordinator->heartbeat(worker, task);
    }
  }
  SECTION("a result is refused") {
    campaign.coordinator->reject(worker, task, "NaN");
  }
  SECTION("a round opens") {
    campaign.send(worker, task);
    campaign.close();
  }
  SECTION("a worker returns") {
    campaign.worker("a");
  }
  campaign.coordinator->advance();
  CHECK(campaign.coordinator->openings() > before);
}

}  // namespace frag::rounds
