// SPDX-License-Identifier: Apache-2.0
//
// Servers that limit how often they are asked: what their answers say, and when to ask again.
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

// True if the server would answer the same request later: 429, S3's SlowDown, 503 with a wait, or
// 403 with no requests remaining. Not for the 503 of a busy fragd, whose work others take over.
bool is_rate_limit(const Answer& answer);

// Thrown when a server lets clients wait longer than RateLimits does.
class WaitTooLong : public Error {
 public:
  explicit WaitTooLong(const std::string& message) : Error(Errc::unavailable, message) {}
};

// Whether mirrors can stand in for a server. If none can, its 500, 502, 503 and 504 cause pauses
// too.
enum class Alternatives { mirrors, none };

// The pauses that all connections to some places keep. Times are passed in. Thread-safe.
class RateLimits {
 public:
  using Clock = std::chrono::steady_clock;
  using Tell = std::function<void(const std::string& note)>;

  // A place is given up after this many pauses, or this long, without an answer in between.
  static constexpr int kMostPauses = 30;
  static constexpr int kMostPausesAlone = 5;  // with Alternatives::none
  static constexpr std::chrono::seconds kLongestWait{3600};

  // A URL counts for the longest of `places` that it starts with. `tell` gets a line about pauses.
  RateLimits(const std::vector<std::string>& places, Tell tell,
             Alternatives alternatives = Alternatives::mirrors);

  // Whether the answer is one for refused().
  bool waits_after(const Answer& answer) const;

  // Begins a pause: as long as stated, else 1 s, doubling up to a minute. Throws WaitTooLong.
  void refused(const std::string& url, const Answer& answer, Clock::time_point now);
  // The place gave any other answer.
  void answered(const std::string& url);

  Clock::time_point ask_again(const std::string& url) const;
  bool any_paused(Clock::time_point now) const;
  // Whether a place has lately imposed so much waiting that requests are worth saving.
  bool are_costly(Clock::time_point now) const;

 private:
  struct Pause {
    int count = 0;  // without an answer in between
    Clock::time_point since{}, until{};
    Clock::duration lost{};  // in all recent pauses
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
