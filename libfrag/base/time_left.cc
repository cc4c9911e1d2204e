// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/time_left.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/text.h"

namespace frag {

std::optional<double> seconds_left_by_rate(double share, double elapsed) {
  constexpr double kStartUp = 2;
  if (share <= 0 || elapsed < kStartUp) return std::nullopt;
  return elapsed * (1 - share) / share;
}

std::string rough_seconds(double seconds) {
  const double step = seconds < 20 ? 1 : seconds < 120 ? 5 : 60;
  const auto rounded = static_cast<std::uint64_t>(std::max(1.0, std::round(seconds / step)) * step);
  if (rounded >= 3600) return format_seconds(static_cast<double>(rounded));
  return rounded < 120 ? std::to_string(rounded) + " s" : std::to_string(rounded / 60) + " min";
}

void TimeLeft::expect(const std::string& name, double seconds) {
  auto found = std::ranges::find(expected_, name, &std::pair<std::string, double>::first);
  if (found == expected_.end()) found = expected_.emplace(found, name, 0);
  found->second = std::max(0.0, seconds);
}

void TimeLeft::begin(Phase phase, const std::string& name, std::optional<double> seconds,
                     double now) {
  Running& running = running_[phase] = {.planned = seconds.value_or(0), .began = now};
  const auto found = std::ranges::find(expected_, name, &std::pair<std::string, double>::first);
  if (found == expected_.end()) return;
  running.planned = seconds.value_or(found->second);
  found->second = std::max(0.0, found->second - running.planned);
  std::for_each(expected_.begin(), found, [](auto& passed) { passed.second = 0; });
}

void TimeLeft::advance(Phase phase, double share) {
  if (const auto found = running_.find(phase); found != running_.end()) found->second.share = share;
}

void TimeLeft::end(Phase phase, double now) {
  const auto found = running_.find(phase);
  if (found == running_.end()) return;
  const Running ended = found->second;
  if (ended.planned > 0) {
    planned_ += ended.planned;
    taken_ += now - ended.began;
  } else {
    unplanned_ += (now - ended.began) / pace(now);
  }
  running_.erase(found);
}

std::pair<double, double> TimeLeft::planned_and_taken(double now) const {
  double planned = planned_, taken = taken_;
  for (const auto& [phase, one] : running_) {
    if (one.planned <= 0 || one.share <= 0) continue;
    planned += one.planned * one.share;
    taken += now - one.began;
  }
  return {planned, taken};
}

// The seconds here for one on the reference machine.
double TimeLeft::pace(double now) const {
  constexpr double kTrustInPlan = 1;  // seconds; it keeps a short phase from setting the pace
  const auto [planned, taken] = planned_and_taken(now);
  return (taken + kTrustInPlan) / (planned + kTrustInPlan);
}

bool TimeLeft::knows_pace(double now) const {
  constexpr double kSecondsToMeasure = 3;
  return planned_and_taken(now).second >= kSecondsToMeasure;
}

std::optional<double> TimeLeft::seconds(double now) const {
  if (expected_.empty()) return std::nullopt;
  const double factor = pace(now);
  double left = 0;
  for (const auto& [name, planned] : expected_) left += factor * planned;
  for (const auto& [phase, one] : running_) {
    // At first, a phase's own rate is mostly that of its start.
    constexpr double kShareToTrust = 0.1;
    const double by_plan = factor * one.planned * (1 - one.share);
    left += std::lerp(by_plan, seconds_left_by_rate(one.share, now - one.began).value_or(by_plan),
                      one.planned > 0 ? std::min(1.0, one.share / kShareToTrust) : 1);
  }
  return left;
}

std::optional<double> TimeLeft::fraction(double now) {
  constexpr double kMost = 0.99;
  const std::optional<double> left = seconds(now);
  if (!left) return std::nullopt;
  const double factor = pace(now);
  double done = planned_ + unplanned_;
  for (const auto& [phase, one] : running_)
    done += one.planned > 0 ? one.planned * one.share : (now - one.began) / factor;
  if (done > 0) fraction_ = std::clamp(done / (done + *left / factor), fraction_, kMost);
  return fraction_;
}

}  // namespace frag
