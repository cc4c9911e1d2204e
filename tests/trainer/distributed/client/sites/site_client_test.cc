// SPDX-License-Identifier: Apache-2.0
//
// Sites and a lead on threads, against an aggregator in this process.
#include "trainer/distributed/client/sites/site_client.h"

#include <catch2/catch.hpp>
#include <future>

#include "server/access/token_file.h"
#include "tests/libfrag/secure_aggregation/scene.h"
#include "tests/server/aggregator/test_service.h"
#include "trainer/distributed/client/sites/lead_client.h"
#include "trainer/distributed/client/sites/sites_table.h"

namespace frag::trainer {
namespace {

using Catch::Contains;
using sums::testing::numbers_of;
using sums::testing::total_of;

constexpr std::size_t kAsked = 1000;

class Centre {
 public:
  Centre() {
    for (const char* site : {"a", "b", "c", "stranger"}) invite(site, kSite);
    invite(sums::kLead, kSubmit);
  }

  SitesLink link(const std::string& name) const {
    return SitesLink({name, service.url(""), "", tokens.at(name)});
  }

  int status_for(const std::string& name, const std::string& path) const {
    return aggregator::testing::client_with(tokens.at(name)).get(service.url(path)).status;
  }

  std::future<sums::Outcome> start_site(const std::string& name) const {
    return std::async(std::launch::async, [this, name] {
      SitesLink own = link(name);
      sums::Participant participant(service.state().parent_path() / name, name);
      return SiteClient(own, participant, await_job(own, "").job.value(),
                        [&](const sums::Question& question) -> Contribution {
                          return {numbers_of(name + own.file(question.files.at(0)), kAsked),
                                  {{"from", name}},
                                  {question.title, "images"}};
                        })
          .run();
    });
  }

  aggregator::testing::Aggregator service;
  std::map<std::string, std::string> tokens;

 private:
  void invite(const std::string& name, Role role) {
    tokens[name] = add_token(aggregator::token_file_in(service.state()), name, role);
  }
};

sums::Job job_of_three(bool secure) {
  return {random_hex(16), "trial", {.sites = {"a", "b", "c"}, .secure = secure, .quorum = 3}, {}};
}

sums::Question question_titled(const std::string& title) {
  return {.title = title, .task = nullptr, .files = {}, .length = kAsked};
}

}  // namespace

TEST_CASE("sites answer a lead until its job ends") {
  const Centre centre;
  std::vector<std::future<sums::Outcome>> sites;
  for (const char* name : {"a", "b", "c"}) sites.push_back(centre.start_site(name));
  SitesLink link = centre.link(sums::kLead);
  LeadClient lead_client(link, job_of_three(GENERATE(true, false)), false);
  for (const std::string round : {"1", "2", "3", "3"}) {
    const Total total = lead_client.ask(question_titled(round), {round});
    CHECK(total.numbers == total_of({"a" + round, "b" + round, "c" + round}, kAsked));
    CHECK(total.notes["b"]["from"] == "b");
  }
  CHECK_THROWS_WITH(LeadClient(link, job_of_three(true), false),
                    Contains("has not ended; to replace"));
  lead_client.end("model", "good");
  for (auto& site : sites) CHECK(site.get().text == "good");
  CHECK_THAT(format_sites(lead_client.status()), Contains("trial: ended") && Contains("3 of 3"));
}

TEST_CASE("an invitation opens only its own site's requests") {
  const Centre centre;
  SitesLink link = centre.link(sums::kLead);
  sums::Job job = job_of_three(false);
  job.terms.sites.emplace_back("typo");
  CHECK_THROWS_WITH(link.submit(job, false), Contains("no invitation for typo"));
  job.terms.sites.pop_back();
  link.submit(job, false);
  const std::string file = "/v1/sites/files/" + link.send_file("encoder");
  const std::string sum = "/v1/sites/sums/" + link.ask(job.id, question_titled("1"));

  CHECK(centre.status_for("a", file) == 200);
  CHECK(centre.status_for("stranger", file) == 403);
  CHECK(centre.status_for("a", sum) == 403);
  CHECK(centre.status_for("a", sum + "/total") == 403);
  CHECK(centre.status_for("a", "/v1/jobs") == 403);
  CHECK(centre.status_for("a", "/v1/weights/0") == 401);
  CHECK(centre.status_for(sums::kLead, "/v1/sites/turn") == 403);
  CHECK(!centre.link("a").status()["sums"][0].contains("notes"));
  CHECK_THROWS_WITH(centre.link("a").send_part(sum.substr(sum.rfind('/') + 1), "short"),
                    Contains("8,008 bytes"));

  revoke_token(aggregator::token_file_in(centre.service.state()), "a");
  CHECK_THROWS_WITH(centre.link("a").status(), Contains("revoked"));
}

}  // namespace frag::trainer
