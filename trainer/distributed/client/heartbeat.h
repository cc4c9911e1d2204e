// SPDX-License-Identifier: Apache-2.0
//
// Keeps a lease alive from its own thread while the worker computes.
#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

#include "trainer/distributed/client/aggregator_link.h"
#include "trainer/distributed/client/given_up.h"
#include "trainer/distributed/client/retry_policy.h"

namespace frag::trainer {

struct HeartbeatOptions {
  std::string url;
  std::string token;       // the worker's
  std::string join_token;  // the token it joined with; only this may list jobs
  std::string path;        // of the lease, as path_of()
  std::int64_t job = 0;
  double lease_s = 30;
  // Called when a lease is lost, on the heartbeat thread: returns why the result is no longer
  // needed, or "" if it may still count.
  std::function<std::string(const JobBrief&)> why_over;
  double beat_s = 0;  // as in Travel
  // Called for each beat, on that thread: the phase and the progress of the task.
  std::function<rounds::Beat()> progress = [] { return rounds::Beat(); };
};

class Heartbeat {
 public:
  // Beats every beat_s seconds until destroyed. If the aggregator does not answer, it retries
  // at the next beat, because the lease may outlast a restart; after a 404 it stops.
  explicit Heartbeat(HeartbeatOptions options);
  // Breaks off a beat in progress.
  ~Heartbeat();
  Heartbeat(const Heartbeat&) = delete;
  Heartbeat& operator=(const Heartbeat&) = delete;

  // False once the lease is lost and `why_over` returned a reason.
  bool wanted() const { return !over_.load(); }
  // Throws GivenUp with the reason if wanted() is false.
  void expect_wanted() const;

  // The next beats say why the task is stuck; empty: it continues. They also stop saying it
  // once they have seen progress twice in a row. Thread-safe.
  void tell_trouble(const std::string& trouble) const;

  // Calls `read(cancelled)`, like SampleReader::read, and retries while mirrors do not answer.
  // Throws GivenUp once the lease is no longer wanted.
  template <class Read>
  auto read_while_wanted(Read read) const {
    return RetryPolicy("the job's mirrors").persist([&] {
      expect_wanted();
      try {
        auto answer = read([this] { return !wanted(); });
        tell_trouble("");
        return answer;
      } catch (const Error& error) {
        expect_wanted();  // GivenUp is then the better reason
        if (error.code() == Errc::unavailable) tell_trouble(error.what());
        throw;
      }
    });
  }

 private:
  void run();
  // False if further beats are useless.
  bool beat(AggregatorLink& link, const rounds::Beat& said);
  // Asks whether the lost lease's result is still needed; true if it is not.
  bool look_at_job();

  const HeartbeatOptions options_;

  std::string why_;  // written before over_ is set
  std::atomic<bool> over_{false};
  mutable std::mutex mutex_;  // guards the next two, and changes of stop_
  mutable std::string trouble_;
  mutable int beats_with_progress_ = 0;  // in a row, since the last trouble
  std::condition_variable wake_;
  std::atomic<bool> stop_ = false;
  std::thread thread_;  // last: it uses all of the above
};

}  // namespace frag::trainer
