// SPDX-License-Identifier: Apache-2.0
//
// Asynchronous jobs with random events.
#include <algorithm>
#include <catch2/catch.hpp>
#include <map>
#include <set>
#include <utility>

#include "libfrag/base/random.h"
#include "tests/libfrag/rounds/campaign.h"

namespace frag::rounds {

using testing::buffered_job;
using testing::Campaign;

namespace {

// Runs one asynchronous job from submission to end, with random events.
class Run {
 public:
  Run(Campaign& campaign, SplitMix64& random)
      : campaign_(campaign),
        random_(random),
        buffer_(1 + static_cast<std::int64_t>(random.below(4))) {
    job_ = campaign_.open(buffered_job(5, kSteps, static_cast<double>(buffer_)));
    for (int w = 0; w < 5; ++w) workers_.push_back(campaign_.worker("w" + std::to_string(w)));
  }

  void finish() {
    while (campaign_.status().state != "finished") one_event();
    REQUIRE(counted_.size() <= accepted_.size());
    // Results count in the order of acceptance.
    REQUIRE(std::equal(counted_.begin(), counted_.end(), accepted_.begin()));
    if (!stopped_) REQUIRE(counted_.size() == accepted_.size());
    REQUIRE(campaign_.coordinator->records().tasks.empty());
    // Every result can be sent again without a crash, whatever the answer.
    for (const auto& [worker, task] : accepted_) campaign_.send_refused(worker, task);
  }

 private:
  static constexpr std::int64_t kSteps = 12;
  using Sent = std::pair<std::int64_t, std::string>;

  void one_event() {
    const std::int64_t worker = workers_[random_.below(workers_.size())];
    switch (random_.below(6)) {
      case 0:
      case 1:
        if (holding_[worker].empty()) holding_[worker] = campaign_.ask(worker);
        break;
      case 2:
        send(worker);
        break;
      case 3:
        close();
        break;
      case 4:
        campaign_.wait(static_cast<double>(random_.below(12)));
        break;
      default:
        if (random_.below(4) == 0) campaign_.restart();
        if (random_.below(60) == 0) stop();
    }
  }

  void send(std::int64_t worker) {
    const std::string task = std::exchange(holding_[worker], {});
    if (task.empty()) return;
    if (!campaign_.send_refused(worker, task)) accepted_.push_back({worker, task});
  }

  void close() {
    const auto closing = campaign_.coordinator->closing();
    if (!closing) return;
    REQUIRE(closing->job == job_);
    REQUIRE(static_cast<std::int64_t>(closing->results.size()) == buffer_);
    for (const auto& result : closing->results) {
      counted_.push_back({campaign_.store.find_task(result.task)->worker, result.task});
    }
    campaign_.close();
  }

  void stop() {
    if (stopped_) return;
    campaign_.coordinator->stop(job_, "enough");
    stopped_ = true;
  }

  Campaign& campaign_;
  SplitMix64& random_;
  const std::int64_t buffer_;
  std::int64_t job_ = 0;
  std::vector<std::int64_t> workers_;
  std::map<std::int64_t, std::string> holding_;
  std::vector<Sent> accepted_, counted_;
  bool stopped_ = false;
};

}  // namespace

TEST_CASE("async: in any order of events, every result counts in exactly one step of its job") {
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    CAPTURE(seed);
    SplitMix64 random(seed);
    Campaign campaign;
    for (int job = 0; job < 2; ++job) Run(campaign, random).finish();
  }
}

}  // namespace frag::rounds
