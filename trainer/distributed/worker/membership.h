// SPDX-License-Identifier: Apache-2.0
//
// A worker's membership with its aggregator. It joins under a name, asks for leases until the job
// has ended, retries when the aggregator does not answer, and holds the current weights in memory.
//
// Belongs to one thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "libfrag/base/stop.h"
#include "trainer/distributed/client/aggregator_link.h"
#include "trainer/distributed/client/given_up.h"
#include "trainer/distributed/client/retry_policy.h"
#include "trainer/distributed/worker/version_fetch.h"
#include "trainer/distributed/worker/worker.h"

namespace frag::trainer {

class Membership {
 public:
  // Joins. Throws Errc::unavailable if the aggregator does not answer for ten minutes.
  explicit Membership(WorkerOptions options);

  // A link that uses the worker's own token; the tokens are for further links.
  AggregatorLink& link() { return link_; }
  const std::string& token() const { return token_; }
  const std::string& join_token() const { return options_.token; }

  // RetryPolicy::persist for requests to the aggregator.
  template <class Ask>
  auto persist(Ask ask) {
    return retry_.persist(ask);
  }

  // Asks for leases with `ask(wait_s)` and passes each to `work(lease)`, until the job has ended.
  // If `work` fails, gives up the lease with the reason, so that another worker gets it at once.
  // Returns false if no first lease has come within `minutes`.
  template <class Lease>
  bool serve(const std::function<Offered<Lease>(double)>& ask,
             const std::function<void(const Lease&)>& work, std::optional<double> minutes);

  // As VersionFetch::get().
  const rounds::ModelWeights& weights(const WantedVersion& wanted, const Heartbeat& heartbeat) {
    return weights_.get(wanted, heartbeat);
  }
  // Of the file that those came from.
  const std::string& weights_digest() const { return weights_.digest(); }

  // Tells a line that starts with the worker's name.
  void say(const std::string& line) const;

 private:
  // Calls `work`. If that fails, gives up the lease with this path.
  void do_or_give_up(const std::function<void()>& work, const std::string& path);
  // Tells a failure.
  void give_up_lease(const std::string& path, const LeaseFailure& failure = {});

  // Shorter than the aggregator's own limit, so that the worker notices a stop soon.
  static constexpr double kPollSeconds = 4;
  static constexpr std::chrono::milliseconds kShortestPoll{200};

  const WorkerOptions options_;
  AggregatorLink link_;
  RetryPolicy retry_;
  std::string token_;
  VersionFetch weights_{link_};
};

template <class Lease>
bool Membership::serve(const std::function<Offered<Lease>(double)>& ask,
                       const std::function<void(const Lease&)>& work,
                       std::optional<double> minutes) {
  const auto began = std::chrono::steady_clock::now();
  bool first = true;
  while (true) {
    throw_if_stopped();
    const auto asked = std::chrono::steady_clock::now();
    const Offered<Lease> answer = persist([&] { return ask(kPollSeconds); });
    if (answer.state == TaskState::finished) return true;
    if (first && answer.state == TaskState::wait) say("waiting for a task");
    first = false;
    if (answer.state == TaskState::task) {
      minutes.reset();
      do_or_give_up([&] { work(answer.lease); }, path_of(answer.lease));
    } else if (minutes && asked - began >= std::chrono::duration<double>(60 * *minutes)) {
      say("leaving, since no task has come");
      return false;
    } else if (answer.come_back.count() > 0) {
      wait_for_stop(answer.come_back);
    } else if (std::chrono::steady_clock::now() - asked < kShortestPoll) {
      wait_for_stop(kShortestPoll);  // do not flood an aggregator that answers polls at once
    }
  }
}

}  // namespace frag::trainer
