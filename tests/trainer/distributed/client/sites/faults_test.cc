// SPDX-License-Identifier: Apache-2.0
//
// Secure sums with a real fragagg that is killed, and sites that are lost, late or restarted.
#include <catch2/catch.hpp>
#include <csignal>
#include <cstdlib>
#include <regex>
#include <thread>

#include "libfrag/base/child_process.h"
#include "libfrag/base/file_lock.h"
#include "libfrag/http/invitation.h"
#include "server/access/token_file.h"
#include "tests/libfrag/secure_aggregation/scene.h"
#include "trainer/distributed/client/sites/site_client.h"

namespace frag::trainer {
namespace {

using sums::Stage;

constexpr std::size_t kFaultLength = 5000;

void pause_briefly() {
  std::this_thread::sleep_for(std::chrono::milliseconds(5));
}

class FaultyRun {
 public:
  explicit FaultyRun(std::uint64_t seed) : random_(seed) {
    const std::size_t count = 3 + random_.below(6);
    sums::Terms& terms = job_.terms;
    for (std::size_t i = 0; i < count; ++i) {
      const std::string site = "s" + std::to_string(i);
      terms.sites.push_back(site);
      tokens_[site] = add_token(state_ / "tokens.json", site, kSite);
      lost_in_[site] = random_.below(10) < 3 ? static_cast<Stage>(random_.below(4)) : Stage::done;
    }
    tokens_[sums::kLead] = add_token(state_ / "tokens.json", sums::kLead, kSubmit);
    terms.secure = true;
    terms.quorum = std::max(sums::kLeastSecureSites, terms.threshold());
    terms.wait_s = 0.1;
    terms.deadline_s = keeps_threshold() ? 1e6 : 0.5;
  }

  bool keeps_threshold() const {
    const auto alive_in = [&](Stage stage) {
      return static_cast<std::size_t>(
          std::ranges::count_if(lost_in_, [&](const auto& one) { return one.second > stage; }));
    };
    return alive_in(Stage::parts) >= job_.terms.quorum &&
           alive_in(Stage::reveal) >= job_.terms.threshold();
  }

  // Returns the status of the sum when it is over.
  Json run() {
    start();
    link(sums::kLead).submit(job_, false);
    sum_ = link(sums::kLead).ask(job_.id, {"sum", nullptr, {}, kFaultLength});
    const std::uint64_t kill_at = random_.below(3 * lost_in_.size());
    for (std::uint64_t acts = 0;;) {
      const Json status = status_of_sum();
      if (status["stage"] == "done" || status["stage"] == "refused") return status;
      const std::uint64_t before = acts;
      for (const auto& [site, lost] : lost_in_) {
        if (!act(site)) continue;
        if (acts++ == kill_at || random_.below(40) == 0) kill_and_start();
      }
      if (acts == before) revive_if_stuck(status);
    }
  }

  sums::testing::Numbers total(const Json& status) {
    return sums::testing::numbers_in(link(sums::kLead).total(sum_, status["total"]), kFaultLength);
  }

  std::string replay() {
    aggregator_.reset();
    return run_child({program(), "replay", "--state", state_}, folder_.path());
  }

  int kills = 0;

 private:
  static std::string program() { return std::getenv("FRAG_BIN_DIR") + std::string("/fragagg"); }

  void start() {
    aggregator_.emplace(std::vector<std::string>{program(), "--state", state_, "--port", "0"},
                        folder_.path(), folder_.path() / "log");
    const std::regex said("listening on (\\S+)\n");
    std::smatch found;
    for (std::string log; !std::regex_search(log, found, said) || (url_ = found[1]).empty();) {
      REQUIRE(!aggregator_.value().status());
      pause_briefly();
      log = aggregator_.value().output();
    }
  }

  void kill_and_start() {
    ::kill(std::stoi(FileLock::holder(state_ / "lock")), SIGKILL);
    aggregator_.reset();
    ++kills;
    start();
  }

  SitesLink link(const std::string& name) const {
    return SitesLink({name, url_, "", tokens_.at(name)});
  }

  Json status_of_sum() const {
    std::string seen;
    return link(sums::kLead).sum(sum_, seen);
  }

  // Each answer comes from a site that has just started. A lost site sends its part too late.
  bool act(const std::string& site) {
    SitesLink own = link(site);
    std::string seen;
    const sums::Call call = own.turn(seen).call.value();
    sums::Participant participant(folder_.path() / site, site);
    SiteClient site_client(own, participant, job_, [&](const sums::Question&) -> Contribution {
      return {sums::testing::numbers_of(site, kFaultLength), Json::object(), {"topic", "images"}};
    });
    const auto answer = [&](const sums::Call& asked) {
      site_client.act(asked);
      if (asked.stage == Stage::keys || asked.stage == Stage::parts) site_client.act(asked);
    };
    if (call.wanted && call.stage < lost_in_[site]) {
      missed_.erase(site);
      answer(call);
      return true;
    }
    if (call.wanted && call.stage == Stage::parts) missed_.emplace(site, call);
    if (call.stage > Stage::parts && missed_.contains(site)) answer(missed_.extract(site).mapped());
    return false;
  }

  // On a busy machine, a stage may also end without sites that were not meant to be lost.
  void revive_if_stuck(const Json& status) {
    pause_briefly();
    std::size_t answered = 0;
    for (const Json& fate : status["sites"]) answered += fate == "answered" ? 1 : 0;
    const bool reveals = status["stage"] == "reveal";
    if (status["stage"] == "adding" || job_.terms.deadline_s < 1 ||
        status["tag"] != status_of_sum()["tag"] || (!reveals && answered >= job_.terms.quorum))
      return;
    for (auto& [site, lost] : lost_in_) lost = Stage::done;
  }

  SplitMix64 random_;
  const TemporaryFolder folder_{"faults"};
  const std::filesystem::path state_ = folder_.path() / "state";
  sums::Job job_{random_hex(16), "faults", {}, nullptr};
  std::map<std::string, std::string> tokens_;
  std::map<std::string, Stage> lost_in_;
  std::map<std::string, sums::Call> missed_;
  std::optional<ChildProcess> aggregator_;
  std::string url_, sum_;
};

}  // namespace

TEST_CASE("each of 100 runs with faults gives the total of those that count, or a refusal") {
  std::map<std::string, int> seen;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    INFO("seed " << seed);
    FaultyRun faulty(seed);
    const bool keeps_threshold = faulty.keeps_threshold();
    const Json status = faulty.run();
    sums::testing::Sites counted;
    for (const auto& [site, fate] : status["sites"].items()) {
      ++seen[fate];
      if (fate == "counted") counted.push_back(site);
    }
    ++seen[status["stage"]];
    seen["kills"] += faulty.kills;
    REQUIRE(status["stage"] == (keeps_threshold ? "done" : "refused"));
    if (keeps_threshold) {
      CHECK(faulty.total(status) == sums::testing::total_of(counted, kFaultLength));
    } else {
      CHECK_THAT(status["reason"].get<std::string>(), Catch::Contains("no answer from s"));
    }
    CHECK_THAT(faulty.replay(), Catch::Contains(keeps_threshold ? "bit for bit" : "refused"));
  }
  std::printf("%s\n", Json(seen).dump().c_str());
  for (const char* kind : {"done", "refused", "late", "lost", "absent", "kills"})
    CHECK(seen[kind] > 0);
}

}  // namespace frag::trainer
