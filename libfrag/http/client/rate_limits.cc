// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/client/rate_limits.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "libfrag/base/text.h"
#include "libfrag/http/client/stated_wait.h"
#include "libfrag/http/client/url.h"

namespace frag::http {

using std::chrono::seconds;

// Pauses are costly if they add up to this, and are forgotten after so long without one.
constexpr seconds kCostlyPauses{10}, kPausesRemembered{600};

bool is_rate_limit(const Answer& answer) {
  if (answer.status == 403) return header_of(answer.headers, "x-ratelimit-remaining") == "0";
  if (answer.status != 503) return answer.status == 429;
  if (answer.body.contains("<Code>SlowDown")) return true;
  return !header_of(answer.headers, "content-type").starts_with("application/problem+json") &&
         stated_wait(answer.headers, std::time(nullptr)).value_or(seconds(0)) > seconds(0);
}

RateLimits::RateLimits(const std::vector<std::string>& places, Tell tell, Alternatives alternatives)
    : places_(places), tell_(std::move(tell)), is_alone_(alternatives == Alternatives::none) {}

bool RateLimits::waits_after(const Answer& answer) const {
  const bool may_pass = answer.status == 500 || (answer.status >= 502 && answer.status <= 504);
  return is_rate_limit(answer) || (is_alone_ && may_pass);
}

std::string RateLimits::place_of(const std::string& url) const {
  std::string_view longest;
  for (const std::string& place : places_) {
    if (place.size() > longest.size() && url.starts_with(place)) longest = place;
  }
  return longest.empty() ? url : std::string(longest);
}

void RateLimits::refused(const std::string& url, const Answer& answer, Clock::time_point now) {
  constexpr seconds kLongestGuess{60}, kAlwaysTold{5}, kReminder{30};
  const std::string place = place_of(url);
  const auto stated = stated_wait(answer.headers, std::time(nullptr));
  std::unique_lock lock(mutex_);
  Pause& pause = pauses_[place];
  // Requests that were under way when the pause began do not count again.
  const bool is_new = now >= pause.until;
  if (!is_new && (!stated || now + *stated <= pause.until + seconds(1))) return;
  if (now > pause.until + kLongestGuess) pause.count = 0;  // no request has been waiting
  if (pause.count == 0) pause.since = now;
  const seconds wait = stated ? std::max(*stated, seconds(1))
                              : std::min(kLongestGuess, seconds(1 << std::min(pause.count, 6)));
  const std::string what = shown_url(place) + ": the server " +
                           (is_alone_ && !is_rate_limit(answer) ? "fails on" : "limits") +
                           " requests (HTTP " + std::to_string(answer.status) + ")";
  const std::string how_long = format_seconds(static_cast<double>(wait.count()));
  const std::string way_out = is_alone_ ? "" : "; repeat the command later, or add another mirror";
  const int most = is_alone_ ? kMostPausesAlone : kMostPauses;
  if (pause.count >= most) {
    throw WaitTooLong(what + " and still refuses them after " + std::to_string(most) + " pauses" +
                      way_out);
  }
  if (now + wait > pause.since + kLongestWait) {
    throw WaitTooLong(what + "; another " + how_long + " would exceed the longest wait of an hour" +
                      way_out);
  }
  if (is_new) ++pause.count;
  if (now > pause.until + kPausesRemembered) pause.lost = {};
  pause.lost += now + wait - std::max(now, pause.until);
  pause.until = now + wait;
  if (wait < kAlwaysTold && pause.told && now < *pause.told + kReminder) return;
  pause.told = now;
  lock.unlock();
  if (tell_) tell_(what + "; waiting " + how_long + " before asking it again");
}

void RateLimits::answered(const std::string& url) {
  const std::lock_guard lock(mutex_);
  if (const auto found = pauses_.find(place_of(url)); found != pauses_.end())
    found->second.count = 0;
}

RateLimits::Clock::time_point RateLimits::ask_again(const std::string& url) const {
  const std::lock_guard lock(mutex_);
  const auto found = pauses_.find(place_of(url));
  return found == pauses_.end() ? Clock::time_point() : found->second.until;
}

bool RateLimits::any_paused(Clock::time_point now) const {
  const std::lock_guard lock(mutex_);
  return std::any_of(pauses_.begin(), pauses_.end(),
                     [now](const auto& one) { return now < one.second.until; });
}

bool RateLimits::are_costly(Clock::time_point now) const {
  const std::lock_guard lock(mutex_);
  return std::any_of(pauses_.begin(), pauses_.end(), [now](const auto& one) {
    return one.second.lost >= kCostlyPauses && now <= one.second.until + kPausesRemembered;
  });
}

}  // namespace frag::http
