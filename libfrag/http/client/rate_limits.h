// SPDX-License-Identifier: Apache-2.0
//
// Recognises rate limits in servers' answers, and decides when to retry.
#pragma once

#include <chrono>
#include <ctime>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/http/client/answer.h"

namespace frag::http {

// Whether the answer reports a rate limit: 429, S3's SlowDown, 503 with a stated wait, or 403 with
// no requests remaining. The 503 of a busy fragd is none, since other mirrors take over its work.
bool is_rate_limit(const Answer& answer);

// Thrown when a server's rate limit lasts longer than RateLimits is willing to wait.
class WaitTooLong : public Error {
 public:
  explicit WaitTooLong(const std::string& message) : Error(Errc::unavailable, message) {}
};

// Whether mirrors can replace a server. With `none`, its 500, 502, 503 and 504 cause pauses too.
enum class Alternatives { mirrors, none };

// Backoff per server, shared by all connections to it. Callers pass the time in. Thread-safe.
class RateLimits {
 public:
  using Clock = std::chrono::steady_clock;
  using Tell = std::function<void(const std::string& note)>;

  // refused() gives up after this many pauses, or this much time, without a normal answer.
  static constexpr int kMostPauses = 30;
  static constexpr int kMostPausesAlone = 5;  // with Alternatives::none
  static constexpr std::chrono::seconds kLongestWait{3600};

  // URLs share the pause of their longest prefix in `places`. `tell` logs messages about pauses.
  RateLimits(const std::vector<std::string>& places, Tell tell,
             Alternatives alternatives = Alternatives::mirrors);

  // Whether to pause and retry after `answer`: a rate limit, or a temporary 5xx without mirrors.
  bool waits_after(const Answer& answer) const;

  // Pauses the URL's server as `answer` asks, or for 1 s doubling up to 60 s. Throws WaitTooLong.
  void refused(const std::string& url, const Answer& answer, Clock::time_point now);
  // Resets the backoff of the URL's server, which has given an answer that needs no pause.
  void answered(const std::string& url);

  Clock::time_point ask_again(const std::string& url) const;
  bool any_paused(Clock::time_point now) const;
  // Whether a server's recent pauses add up to 10 s, so that callers should make fewer requests.
  bool are_costly(Clock::time_point now) const;

 private:
  struct Pause {
    int count = 0;  // pauses since the last normal answer
    Clock::time_point since{}, until{};
    Clock::duration lost{};  // the total length of recent pauses
    std::optional<Clock::time_point> told{};
  };

  std::string place_of(const std::string& url) const;

  const std::vector<std::string> places_;
  const Tell tell_;
  const bool is_alone_;
  mutable std::mutex mutex_;  // guards the pauses
  std::map<std::string, Pause> pauses_;
};

}  // namespace frag::http
