// SPDX-License-Identifier: Apache-2.0
//
// Jobs whose parts are computed instead of trained.
#include <catch2/catch.hpp>

#include "tests/libfrag/rounds/campaign.h"

namespace frag::rounds {
namespace {

JobSpec job_that_computes(std::int64_t parts) {
  JobSpec job = testing::job_of(parts, 1, 1);
  job.norm_factor = 0;
  job.compute = {"features", {{"input", 32}}, {}, 1000};
  for (std::int64_t part = 0; part < parts; ++part) job.compute->parts.emplace_back(10 * part);
  return job;
}

Offer<Lease> offer_to_able(testing::Campaign& campaign, std::int64_t worker) {
  return campaign.coordinator->next_task(worker, 0, {"features", kReadsHosted});
}

}  // namespace

TEST_CASE("only workers that name a kind of work get it, each its own part") {
  testing::Campaign campaign(job_that_computes(2));
  CHECK(campaign.ask(campaign.worker("old")).empty());
  campaign.wait(campaign.coordinator->job(1).spec.lease_s + 1);
  campaign.ask(campaign.worker("old"));
  CHECK_THAT(campaign.coordinator->stranded(), Catch::Matchers::Contains("can take its tasks"));

  for (const char* name : {"a", "b"}) {
    const Lease lease = offer_to_able(campaign, campaign.worker(name)).lease;
    CHECK(lease_from_json(to_json(lease)).compute.value().parts ==
          std::vector{Json(10 * lease.part)});
  }
  CHECK(campaign.coordinator->able_workers() == 2);
}

TEST_CASE("the part of a lost worker goes to another, also after a restart") {
  testing::Campaign campaign(job_that_computes(2));
  const std::int64_t lost = campaign.worker("lost"), steady = campaign.worker("steady");
  const std::int64_t part = offer_to_able(campaign, lost).lease.part;
  campaign.send(steady, offer_to_able(campaign, steady).lease.task);
  campaign.restart();
  CHECK(campaign.coordinator->computed(1).size() == 1);
  campaign.wait(10 * campaign.coordinator->job(1).spec.lease_s);
  const Lease again = offer_to_able(campaign, steady).lease;
  CHECK(again.part == part);
  campaign.send(steady, again.task);
  CHECK(campaign.coordinator->computed(1).size() == 2);
}

TEST_CASE("workers wait for the sequel of a continued job, but not forever") {
  JobSpec job = job_that_computes(1);
  job.continued = true;
  testing::Campaign campaign(job);
  const std::int64_t worker = campaign.worker("a");
  campaign.send(worker, offer_to_able(campaign, worker).lease.task);
  campaign.close();
  CHECK(offer_to_able(campaign, worker).kind == OfferKind::wait);
  SECTION("it comes") {
    const std::int64_t sequel = campaign.open(job);
    CHECK(offer_to_able(campaign, worker).lease.job == sequel);
  }
  SECTION("it does not") {
    campaign.wait(3601);
    CHECK(offer_to_able(campaign, worker).kind == OfferKind::finished);
  }
}

TEST_CASE("a job that computes waits for each of its parts") {
  JobSpec job = job_that_computes(4);
  CHECK(job_spec_from_json(to_json(job)).compute == job.compute);
  SECTION("quorum") {
    job.quorum = 0.5;
  }
  SECTION("parts") {
    job.nodes = 3;
  }
  CHECK_THROWS_AS(job_spec_from_json(to_json(job)), Error);
}

}  // namespace frag::rounds
