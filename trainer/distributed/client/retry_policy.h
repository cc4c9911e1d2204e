// SPDX-License-Identifier: Apache-2.0
//
// Retries while a server does not answer (it may be restarting) or asks to be asked later.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "libfrag/base/error.h"

namespace frag::trainer {

// Whether no answer came, or one that says neither what to do nor when to come back.
bool is_outage(const Error& error);

class RetryPolicy {
 public:
  // `whom` names the server in messages, after "no answer from". `limit` is the longest outage
  // tolerated.
  explicit RetryPolicy(std::string whom, std::chrono::seconds limit = std::chrono::minutes(10))
      : whom_(std::move(whom)), limit_(limit) {}

  // Calls `ask()`, and repeats it with growing pauses (0.25 s to 15 s) while it fails with
  // Errc::unavailable; rethrows that error when the limit is reached. 429, 503 and 507 do not count
  // as an outage: they reset the time limit, and the pause is their Retry-After. Reports an
  // outage as an event when it begins, every minute, and when it ends. Throws
  // Errc::interrupted on SIGINT and SIGTERM.
  template <class Ask>
  auto persist(Ask ask) {
    Outage outage;
    while (true) {
      try {
        auto answer = ask();
        if (outage.attempts > 0) report_end();
        return answer;
      } catch (const Error& error) {
        if (error.code() != Errc::unavailable) throw;
        pause(outage, error);
      }
    }
  }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::milliseconds kShortest{250};
  struct Outage {
    int attempts = 0;
    Clock::time_point start = Clock::now();
    Clock::time_point told{};  // when it was last reported
    std::chrono::milliseconds next_pause = kShortest;
  };

  // Waits before the next attempt; throws an error like `error` if the limit has passed.
  void pause(Outage& outage, const Error& error) const;
  void report_begin(const Error& error, bool later) const;
  void report_end() const;

  std::string whom_;
  std::chrono::seconds limit_;
};

}  // namespace frag::trainer
