// SPDX-License-Identifier: Apache-2.0
//
// Keeps connections free for heartbeats, results and the operator. Each connection has a thread,
// so requests that last long or come in crowds need a seat, and the less urgent ones get fewer:
//
//   idle      a poll of a worker without a result in the round   while under 5/8 of the limit
//   between   a poll of a worker that has delivered              6/8
//   download  weights                                            7/8
//   join      at most 32, because each waits for the disk        7/8
//
// The same shares hold for the limit per address. Those without a seat are told when to come back,
// at times that spread them evenly. Thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "libfrag/http/message.h"
#include "libfrag/http/server/connections.h"
#include "libfrag/rounds/store.h"

namespace frag::aggregator {

enum class Errand { idle, between, download, join };

// HttpError 429, whose Retry-After tells a client without a seat when to retry.
class ComeBack : public http::HttpError {
 public:
  explicit ComeBack(int seconds);
  int seconds() const { return seconds_; }

 private:
  int seconds_;
};

class WaitingRoom {
 public:
  static constexpr int kReturnsPerSecond = 200;
  static constexpr int kLongestAbsence = 60;  // seconds

  // A connection slot, freed with its last copy. That must happen before the room is destroyed.
  using Seat = std::shared_ptr<const void>;

  // Sets the limits on connections, in total and per address. Until then, only joins are limited.
  void limit(const http::ConnectionLimits& limits);

  // Takes a connection slot for a client at `address`. Throws ComeBack if `errand` gets none.
  Seat take(Errand errand, const std::string& address, rounds::Millis now);

  struct Stats {
    int seated = 0;
    std::uint64_t sent_away = 0;
  };
  Stats stats() const;

 private:
  bool has_room(Errand errand, const std::string& address) const;
  int next_return(Errand errand, rounds::Millis now);
  void leave(Errand errand, const std::string& address);

  mutable std::mutex mutex_;  // guards all below
  int all_ = 0, per_address_ = 0;
  Stats stats_;
  int joining_ = 0;
  std::map<std::string, int> by_address_;
  std::array<rounds::Millis, 4> returns_{};  // by Errand: the last retry time given out
};

}  // namespace frag::aggregator
