// SPDX-License-Identifier: Apache-2.0
//
// Slow and stuck workers, and what the operator learns of them.
#include <catch2/catch.hpp>

#include "libfrag/rounds/abilities.h"
#include "libfrag/rounds/rules/catalog.h"
#include "tests/libfrag/rounds/campaign.h"

namespace frag::rounds {
namespace {

// Each round needs both of its nodes. In the first, a and b have taken 10 s.
struct Race : testing::Campaign {
  explicit Race(double repeat_after = kUsualRepeatAfter) {
    JobSpec job = testing::job_of(2, 1, 9);
    job.lease_s = job.deadline_s = 1000;
    job.repeat_after = repeat_after;
    open(job);
    a = worker("a");
    b = worker("b");
    spare = worker("spare");
    run_round(a, b, 10);
  }

  void run_round(std::int64_t one, std::int64_t other, double seconds) {
    const std::string first = ask(one), second = ask(other);
    REQUIRE(ask(spare).empty());
    wait(seconds);
    send(one, first);
    send(other, second);
    close();
  }

  // Begins a round in which a delivers after 10 s. Returns the task of b.
  std::string let_b_lag() {
    const std::string fast = ask(a), slow = ask(b);
    wait(10);
    send(a, fast);
    return slow;
  }

  std::int64_t a = 0, b = 0, spare = 0;
};

}  // namespace

TEST_CASE("a waiting worker repeats a task that takes twice the usual time, and the first counts") {
  Race race;
  const std::string slow = race.let_b_lag();
  const std::int64_t helper = GENERATE(true, false) ? race.spare : race.a;
  race.wait(9.999);
  CHECK(race.ask(helper).empty());
  CHECK(race.coordinator->next_due() == race.now + 1);
  race.wait(0.002);
  const std::string again = race.ask(helper);
  CHECK(again == "1-2-1-2");
  CHECK_FALSE(race.heartbeat_refused(race.b, slow));
  CHECK(race.status().events.back().kind == "slow");

  const bool helper_wins = GENERATE(true, false);
  race.send(helper_wins ? helper : race.b, helper_wins ? again : slow);
  CHECK(race.send_refused(helper_wins ? race.b : helper, helper_wins ? slow : again));
  CHECK(race.coordinator->closing().value().results.size() == 2);
}

TEST_CASE("nobody repeats a task if the job forbids it, or if a worker has images of its own") {
  const std::string reason = GENERATE("the job", "an ability", "a report");
  Race race(reason == "the job" ? 0 : kUsualRepeatAfter);
  if (reason == "an ability") race.coordinator->next_task(race.a, 0, {kHasOwnData});
  const std::string fast = race.ask(race.a), slow = race.ask(race.b);
  CheckedResult result = Race::result(fast);
  if (reason == "a report") result.report.dataset = kOwnDataset;
  race.wait(10);
  race.coordinator->accept(race.a, fast, result);
  race.wait(500);
  race.coordinator->heartbeat(race.b, slow, {"no mirror"});
  CHECK(race.ask(race.spare).empty());
}

TEST_CASE("a task that is stuck makes way although no usual time is known") {
  JobSpec job = testing::job_of(1, 1, 1);
  job.lease_s = job.deadline_s = 1000;
  job.rule = complete({GENERATE("mean", "async"), {}});
  testing::Campaign grid(job);
  const std::int64_t stuck = grid.worker("stuck"), spare = grid.worker("spare");
  const std::string task = grid.ask(stuck);
  for (std::int64_t done = 0; done < 20; ++done) {
    grid.coordinator->heartbeat(stuck, task, {"", "download", done / 2});
    grid.wait(10);
    REQUIRE(grid.ask(spare).empty());
  }
  const bool says_so = GENERATE(true, false);
  grid.coordinator->heartbeat(stuck, task,
                              {says_so ? "no answer" : "", "download", says_so ? 99 : 9});
  CHECK(grid.status().workers.front().activity.phase == "download");
  CHECK_FALSE(grid.ask(spare).empty());
}

TEST_CASE("a slow worker gets a task only if faster ones do not take it") {
  Race race;
  race.let_b_lag();
  race.wait(10);
  const std::string again = race.ask(race.spare);
  race.wait(10);
  race.send(race.spare, again);
  race.close();

  CHECK(race.ask(race.b).empty());
  const std::string fast = race.ask(race.a);
  CHECK(race.ask(race.b).empty());
  SECTION("they do") {
    CHECK_FALSE(race.ask(race.spare).empty());
  }
  SECTION("one has been switched off") {
    race.wait(10);
    race.send(race.a, fast);
    race.wait(10);
    const std::uint64_t openings = race.coordinator->openings();
    race.coordinator->advance();
    CHECK(race.coordinator->openings() > openings);
    const std::string task = race.ask(race.b);
    race.wait(10);
    race.send(race.b, task);
    race.close();
    CHECK_FALSE(race.ask(race.b).empty());  // it has been as fast as the others
  }
}

TEST_CASE("an evaluator is no faster worker for whom a slow one would wait") {
  JobSpec job = testing::measured_job(3);
  job.lease_s = job.deadline_s = 1000;
  testing::Campaign grid(job);
  const std::int64_t desk = grid.worker("desk");
  grid.coordinator->next_evaluation(grid.worker("evaluator"), 0);
  grid.do_round(desk);
  const std::string slow = grid.ask(desk);
  grid.wait(10);
  grid.send(desk, slow);
  grid.close();
  REQUIRE(std::ranges::count(grid.status().events, "slow", &EventStatus::kind) == 1);
  CHECK_FALSE(grid.ask(desk).empty());
}

TEST_CASE("several outages in one long task are no crashes") {
  testing::Campaign grid(testing::job_of(1, 1, 1));
  const std::int64_t desk = grid.worker("desk");
  const std::string task = grid.ask(desk);
  for (int outage = 0; outage < 5; ++outage) {
    grid.wait(11);
    grid.coordinator->heartbeat(desk, task);
  }
  CHECK(grid.status().workers.front().failure.empty());
}

TEST_CASE("a link is measured again after an hour, however often its worker repeats it") {
  testing::Campaign grid;
  const std::int64_t desk = grid.worker("desk");
  grid.coordinator->next_task(desk, 0, {kProbes, kReadsHosted});
  CHECK_FALSE(grid.coordinator->links().at(0).has_value());
  for (int minute = 0; minute <= 60; ++minute) {
    grid.coordinator->note_activity(desk, {"", {}, Link{2e6, 5e5, 0.06}});
    CHECK(grid.coordinator->lacks_link(desk) == (minute == 60));
    grid.wait(60);
  }
}

TEST_CASE("parts that nobody has begun come before those of stragglers") {
  JobSpec job = testing::job_of(4, 1, 1);
  job.lease_s = job.deadline_s = 1000;
  testing::Campaign grid(job);
  const std::int64_t slow = grid.worker("slow"), fast = grid.worker("fast");
  CHECK(grid.ask(slow) == "1-1-0-1");
  for (const char* expected : {"1-1-1-1", "1-1-2-1", "1-1-3-1", "1-1-0-2"}) {
    REQUIRE(grid.ask(fast) == expected);
    grid.wait(10);
    grid.send(fast, expected);
  }
}

TEST_CASE("a task that ends its worker's process again and again makes way for the next job") {
  JobSpec job = testing::job_of(1, 1, 2);
  job.deadline_s = 20;
  job.lease_s = 10;
  testing::Campaign grid(job);
  grid.coordinator->open(grid.coordinator->submit(job, {"ben", true}), "digest", 1);
  const double away = GENERATE(2, 15);  // it joins again before its lease ends, or after
  std::string why;
  int crashes = 0;
  for (; why.empty() && crashes < 30; ++crashes) {
    REQUIRE_FALSE(grid.ask(grid.worker("desk")).empty());
    CHECK(grid.status().workers.front().failure.empty() == (crashes < 3));
    for (int second = 0; second < away && why.empty(); ++second) {
      grid.wait(1);
      grid.coordinator->advance();
      why = grid.coordinator->reason_to_make_way();
    }
  }
  CHECK(why.starts_with(kNobodyCan + std::string("desk: it has fallen silent or started again")));
}

TEST_CASE("the status says if transfers take most of the workers' time") {
  Race race;
  const auto tell = [&](const Spent& spent) {
    for (const std::int64_t worker : {race.a, race.b})
      race.coordinator->note_activity(worker, {"", spent, {}});
    return race.status().links;
  };
  const Spent slow{.download_s = 4, .download_bytes = 9, .compute_s = 2.5, .upload_s = 3.5};
  CHECK(tell(slow).empty());  // a first task has fetched everything
  race.run_round(race.a, race.b, 10);
  race.run_round(race.a, race.b, 10);
  CHECK(tell(slow).starts_with("a typical worker spends 75 % of its time on transfers"));
  const JobStatus sent = job_status_from_json(to_json(race.status()));
  CHECK(sent.links == race.status().links);
  CHECK(sent.workers.front().activity.spent.value().download_bytes == 9);
  CHECK(tell({.download_s = 1, .compute_s = 8, .upload_s = 1}).empty());
  CHECK(tell({.download_s = 0.1, .compute_s = 0.01, .upload_s = 0.1}).empty());
}

}  // namespace frag::rounds
