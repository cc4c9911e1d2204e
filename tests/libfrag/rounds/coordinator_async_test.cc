// SPDX-License-Identifier: Apache-2.0
//
// Asynchronous rules: a round is one server step, made of results as they arrive.
#include <algorithm>
#include <catch2/catch.hpp>
#include <map>
#include <set>
#include <utility>

#include "libfrag/base/random.h"
#include "tests/libfrag/rounds/campaign.h"

namespace frag::rounds {
namespace {

using testing::buffered_job;
using testing::Campaign;
using testing::job_of;

JobSpec async_job(std::int64_t nodes, std::int64_t rounds) {
  JobSpec job = job_of(nodes, 1, rounds);
  job.rule = complete({"downpour", {}});
  return job;
}

}  // namespace

TEST_CASE("async: every result makes a step, whichever version it started from") {
  Campaign campaign(async_job(2, 3));
  const auto slow = campaign.worker("slow");
  const auto quick = campaign.worker("quick");
  const std::string of_slow = campaign.ask(slow);
  for (int step = 0; step < 2; ++step) {
    campaign.send(quick, campaign.ask(quick));
    campaign.close();
  }
  campaign.send(slow, of_slow);
  const Closing closing = *campaign.coordinator->closing();
  CHECK(closing.round == 3);
  REQUIRE(closing.results.size() == 1);
  CHECK(closing.step.contributions[0].staleness == 2);
  CHECK(closing.base == 2);
  campaign.close();
  CHECK(campaign.status().state == "finished");
  CHECK(campaign.status().history[2].staleness == 2);
}

TEST_CASE("async: workers train one at a time during a warm start") {
  JobSpec job = async_job(2, 5);
  job.rule.settings[kWarmStart] = 2;
  Campaign campaign(job);
  const auto one = campaign.worker("one"), other = campaign.worker("other");
  const auto waits = [&](std::int64_t worker) {
    return campaign.coordinator->next_task(worker, 0).kind == OfferKind::wait;
  };
  for (const auto& [trains, idle] : {std::pair(one, other), std::pair(other, one)}) {
    const std::string task = campaign.ask(trains);
    CHECK(waits(idle));
    campaign.send(trains, task);
    campaign.close();
  }
  campaign.ask(one);
  CHECK_FALSE(waits(other));
}

TEST_CASE("async: every task of a part has a new draw, even after a restart") {
  Campaign campaign(async_job(1, 9));
  const auto worker = campaign.worker("a");
  std::set<std::uint64_t> draws;
  for (int step = 0; step < 4; ++step) {
    const Lease lease = campaign.coordinator->next_task(worker, 0).lease;
    draws.insert(lease.sample.round);
    campaign.send(worker, lease.task);
    campaign.close();
    campaign.restart();
  }
  CHECK(draws == std::set<std::uint64_t>{1, 2, 3, 4});
}

TEST_CASE("async: a buffered rule waits for a full buffer, even from one worker") {
  Campaign campaign(buffered_job(2, 2, 3));
  const auto worker = campaign.worker("a");
  for (int i = 0; i < 2; ++i) campaign.send(worker, campaign.ask(worker));
  CHECK_FALSE(campaign.coordinator->closing());
  campaign.send(worker, campaign.ask(worker));
  CHECK(campaign.coordinator->closing()->results.size() == 3);
}

TEST_CASE("async: results that arrive during a step count in the next ones, in order") {
  Campaign campaign(async_job(4, 9));
  std::vector<std::int64_t> workers;
  std::vector<std::string> tasks;
  for (const char* name : {"a", "b", "c", "d"}) {
    workers.push_back(campaign.worker(name));
    tasks.push_back(campaign.ask(workers.back()));
  }
  for (const std::size_t w : {2u, 0u, 3u, 1u}) campaign.send(workers[w], tasks[w]);
  campaign.restart();
  std::vector<std::string> order;
  while (const auto closing = campaign.coordinator->closing()) {
    REQUIRE(closing->results.size() == 1);
    order.push_back(closing->results[0].task);
    campaign.close();
  }
  CHECK(order == std::vector<std::string>{tasks[2], tasks[0], tasks[3], tasks[1]});
  CHECK(campaign.status().weights == 4);
}

TEST_CASE("async: a lease survives the steps of other workers and restarts of the aggregator") {
  Campaign campaign(async_job(2, 9));
  const auto slow = campaign.worker("slow");
  const auto quick = campaign.worker("quick");
  const std::string task = campaign.ask(slow);
  for (int step = 0; step < 3; ++step) {
    campaign.send(quick, campaign.ask(quick));
    campaign.close();
    campaign.coordinator->heartbeat(slow, task);
    campaign.restart();
  }
  CHECK(campaign.ask(slow) == task);
  campaign.send(slow, task);
  CHECK(campaign.coordinator->closing());
}

TEST_CASE("async: deadlines have no effect") {
  JobSpec job = async_job(1, 9);
  job.below_quorum = BelowQuorum::pause;
  Campaign campaign(job);
  CHECK_FALSE(campaign.coordinator->next_due());
  campaign.wait(150);
  campaign.coordinator->advance();
  CHECK(campaign.status().state == "open");
  CHECK(campaign.round().extended == 0);
}

TEST_CASE("async: a worker that joins again during a step gives up its lease") {
  Campaign campaign(async_job(2, 9));
  const auto worker = campaign.worker("a");
  const auto other = campaign.worker("b");
  const std::string task = campaign.ask(worker);
  campaign.send(other, campaign.ask(other));
  campaign.worker("a");
  campaign.close();
  CHECK(campaign.ask(worker) != task);
  CHECK(campaign.heartbeat_refused(worker, task));
}

TEST_CASE("async: the result of a dead lease counts if it arrives after all") {
  Campaign campaign(async_job(1, 9));
  const auto silent = campaign.worker("silent");
  const auto other = campaign.worker("other");
  const std::string task = campaign.ask(silent);
  campaign.wait(11);
  const std::string again = campaign.ask(other);
  CHECK(again == "1-1-0-2");
  campaign.send(other, again);
  campaign.close();
  CHECK(campaign.send(silent, task) == Verdict::accepted);
}

TEST_CASE("async: only held tasks move into the next step") {
  Campaign campaign(async_job(3, 9));
  const auto silent = campaign.worker("silent");
  const auto wrong = campaign.worker("wrong");
  const auto quick = campaign.worker("quick");
  campaign.ask(silent);
  campaign.coordinator->reject(wrong, campaign.ask(wrong), "NaN");
  campaign.wait(11);
  campaign.send(quick, campaign.ask(quick));
  campaign.close();
  CHECK(campaign.coordinator->records().tasks.empty());
}

TEST_CASE("async: the result of a dead lease counts even if its base was pruned") {
  JobSpec job = async_job(2, 9);
  job.keep_weights = 1;
  Campaign campaign(job);
  const auto silent = campaign.worker("silent");
  const auto quick = campaign.worker("quick");
  const auto step = [&] {
    campaign.send(quick, campaign.ask(quick));
    campaign.close();
  };
  step();
  const std::string task = campaign.ask(silent);
  campaign.wait(11);
  step();
  step();
  CHECK(campaign.coordinator->prune().weights == std::vector<std::int64_t>{1, 2});
  CHECK(campaign.send(silent, task) == Verdict::accepted);
  CHECK(campaign.round().staleness == 2);
}

TEST_CASE("async: a part counts as reissued once for each lease that died") {
  Campaign campaign(async_job(1, 9));
  const auto silent = campaign.worker("silent");
  const auto other = campaign.worker("other");
  campaign.ask(silent);
  campaign.wait(11);
  for (int step = 0; step < 3; ++step) {
    campaign.send(other, campaign.ask(other));
    campaign.close();
  }
  CHECK(campaign.status().history[0].reissued == 1);
  CHECK(campaign.status().history[1].reissued == 0);
}

TEST_CASE("async: a reissue counts in the step in which it happens") {
  Campaign campaign(async_job(2, 9));
  const auto silent = campaign.worker("silent");
  const auto quick = campaign.worker("quick");
  const auto newcomer = campaign.worker("newcomer");
  campaign.ask(silent);
  const std::string task = campaign.ask(quick);
  campaign.wait(6);
  campaign.coordinator->heartbeat(quick, task);
  campaign.wait(5);
  campaign.send(quick, task);
  campaign.close();
  campaign.ask(quick);
  CHECK(campaign.ask(newcomer).ends_with("-2"));
  CHECK(campaign.status().history[0].reissued + campaign.round().reissued == 1);
}

TEST_CASE("async: a result is late once the job has ended") {
  Campaign campaign(async_job(2, 1));
  const auto a = campaign.worker("a");
  const auto b = campaign.worker("b");
  const std::string of_a = campaign.ask(a), of_b = campaign.ask(b);
  campaign.send(a, of_a);
  campaign.close();
  CHECK(campaign.send_refused(b, of_b));
  CHECK(campaign.status().history[0].late == 1);
}

TEST_CASE("async: a result that is sent twice counts once") {
  Campaign campaign(async_job(1, 9));
  const auto worker = campaign.worker("a");
  const std::string task = campaign.ask(worker);
  campaign.send(worker, task);
  CHECK(campaign.send(worker, task) == Verdict::again);
  campaign.close();
  CHECK(campaign.send(worker, task) == Verdict::again);
  CHECK(campaign.status().weights == 1);
  CHECK_FALSE(campaign.coordinator->closing());
}

TEST_CASE("async: a result that arrives during the last step is late") {
  Campaign campaign(async_job(2, 1));
  const auto a = campaign.worker("a");
  const auto b = campaign.worker("b");
  const std::string of_a = campaign.ask(a), of_b = campaign.ask(b);
  campaign.send(a, of_a);
  CHECK(campaign.send_refused(b, of_b));
  CHECK(campaign.round().late == 1);
  campaign.close();
  CHECK(campaign.send_refused(b, of_b));
  CHECK(campaign.round().repeated == 1);
}

TEST_CASE("async: no more results are queued than the remaining steps need") {
  Campaign campaign(async_job(3, 2));
  std::vector<std::int64_t> workers;
  std::vector<std::string> tasks;
  for (const char* name : {"a", "b", "c"}) {
    workers.push_back(campaign.worker(name));
    tasks.push_back(campaign.ask(workers.back()));
  }
  campaign.send(workers[0], tasks[0]);
  campaign.send(workers[1], tasks[1]);
  CHECK(campaign.heartbeat_refused(workers[2], tasks[2]));
  CHECK(campaign.send_refused(workers[2], tasks[2]));
}

TEST_CASE("async: a stop makes results for later steps late") {
  Campaign campaign(async_job(2, 9));
  const auto a = campaign.worker("a");
  const auto b = campaign.worker("b");
  const std::string of_a = campaign.ask(a), of_b = campaign.ask(b);
  campaign.send(a, of_a);
  campaign.send(b, of_b);
  campaign.coordinator->stop(1, "enough");
  campaign.close();
  CHECK(campaign.status().state == "finished");
  CHECK(campaign.round().late == 1);
  CHECK(campaign.status().workers[1].taken == 0);
  CHECK(campaign.send_refused(b, of_b));
}

TEST_CASE("async: a result left over from an earlier job does not count in another") {
  Campaign campaign(async_job(1, 1));
  const auto worker = campaign.worker("a");
  const std::string task = campaign.ask(worker);
  campaign.send(worker, task);
  campaign.close();
  TaskRecord left = *campaign.store.find_task(task);
  left.id = "1-1-0-2";
  left.round = 2;
  left.digest = Campaign::result(left.id).digest;
  Batch leftover;
  leftover.tasks = {left};
  campaign.store.write(leftover);
  campaign.restart();
  campaign.open(async_job(1, 3));
  const auto again = campaign.worker("a");
  for (int step = 0; step < 2; ++step) {
    campaign.send(again, campaign.ask(again));
    CHECK(campaign.coordinator->closing()->results.size() == 1);
    campaign.close();
  }
  CHECK(campaign.send(again, left.id) == Verdict::again);
}

}  // namespace frag::rounds
