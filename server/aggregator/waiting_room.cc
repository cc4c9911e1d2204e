// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/waiting_room.h"

#include <algorithm>

namespace frag::aggregator {
namespace {

constexpr std::array kEighths{5, 6, 7, 7};  // by Errand
constexpr int kMostJoining = 32;

}  // namespace

ComeBack::ComeBack(int seconds)
    : HttpError(429, "many workers are waiting; come back in " + std::to_string(seconds) + " s",
                {{"Retry-After", std::to_string(seconds)}}),
      seconds_(seconds) {}

void WaitingRoom::limit(const http::ConnectionLimits& limits) {
  const std::lock_guard lock(mutex_);
  all_ = limits.all;
  per_address_ = limits.per_address;
}

bool WaitingRoom::has_room(Errand errand, const std::string& address) const {
  const auto is_within = [errand](int seated, int limit) {
    const int eighths = kEighths.at(static_cast<std::size_t>(errand));
    return limit == 0 || seated < std::max(1, limit * eighths / 8);
  };
  const auto neighbours = by_address_.find(address);
  return is_within(stats_.seated, all_) &&
         (neighbours == by_address_.end() || is_within(neighbours->second, per_address_)) &&
         (errand != Errand::join || joining_ < kMostJoining);
}

int WaitingRoom::next_return(Errand errand, rounds::Millis now) {
  constexpr rounds::Millis kSecond = 1000;
  rounds::Millis& due = returns_.at(static_cast<std::size_t>(errand));
  due =
      std::clamp(due + kSecond / kReturnsPerSecond, now + kSecond, now + kLongestAbsence * kSecond);
  return static_cast<int>((due - now) / kSecond);
}

WaitingRoom::Seat WaitingRoom::take(Errand errand, const std::string& address, rounds::Millis now) {
  {
    const std::lock_guard lock(mutex_);
    if (!has_room(errand, address)) {
      ++stats_.sent_away;
      throw ComeBack(next_return(errand, now));
    }
    ++stats_.seated;
    ++by_address_[address];
    if (errand == Errand::join) ++joining_;
  }
  return {this, [this, errand, address](const void*) { leave(errand, address); }};
}

void WaitingRoom::leave(Errand errand, const std::string& address) {
  const std::lock_guard lock(mutex_);
  --stats_.seated;
  if (--by_address_[address] == 0) by_address_.erase(address);
  if (errand == Errand::join) --joining_;
}

WaitingRoom::Stats WaitingRoom::stats() const {
  const std::lock_guard lock(mutex_);
  return stats_;
}

}  // namespace frag::aggregator
