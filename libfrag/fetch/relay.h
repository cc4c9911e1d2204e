// SPDX-License-Identifier: Apache-2.0
//
// Fetches a sample over several connections at once and delivers it in order, even if connections
// fail.
//
// Positions are divided into chunks. Each connection works on one chunk at a time, from the front.
// An idle connection to another mirror challenges one that seems much slower. The race is short,
// since both may share the client's link: the challenger takes the chunk over if it catches up, and
// otherwise gives up. A connection that fails, stalls or returns wrong data is paused, and another
// continues its chunk after the last fragment that arrived. At most `window` chunks are held.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "libfrag/fetch/health.h"
#include "libfrag/fetch/provider.h"

namespace frag {

struct RelaySettings {
  std::uint64_t first = 0, end = 0;  // positions of the sample
  std::uint64_t chunk = 64;          // positions; at least 1
  std::size_t window = 16;           // chunks held at a time; at least 2
  // Gives up after this long without a fragment, even if some connections are still usable.
  std::chrono::milliseconds patience{300'000};
  // Checked while run() waits; once it returns true, run() ends with Errc::interrupted.
  std::function<bool()> cancelled{};
  // True while a mirror has told its clients to wait, which does not count as silence.
  std::function<bool()> paused{};
};

// Statistics of one connection.
struct ConnectionReport {
  std::string url;
  std::uint64_t fragments = 0;
  bool dismissed = false;
};

class Relay {
 public:
  Relay(std::vector<Connection> connections, const RelaySettings& settings);
  ~Relay();
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;

  // Calls `deliver` for every position, in order, on the calling thread; an exception from it ends
  // the run. Errc::unavailable with each connection's error if none is usable; Errc::interrupted
  // after a stop signal.
  void run(const std::function<void(std::uint64_t position, EncodedFragment fragment)>& deliver);

  // Problems that were worked around, one line each, and fragments per connection. Thread-safe at
  // any time.
  std::vector<std::string> notes() const;
  std::vector<ConnectionReport> connections() const;

 private:
  using Clock = Health::Clock;
  struct Chunk;
  struct Worker;

  void work(Worker& worker);
  std::shared_ptr<Chunk> choose(const Worker& worker, Clock::time_point now);
  bool worth_help(const Chunk& chunk, const Worker& worker, Clock::time_point now) const;
  void fetch(Worker& worker, const std::shared_ptr<Chunk>& chunk,
             std::unique_lock<std::mutex>& lock);
  bool accept(Worker& worker, Chunk& chunk, std::uint64_t position, EncodedFragment fragment);
  void learn(Worker& worker, const std::exception_ptr& failure);
  void note(const std::string& text);
  void require_progress() const;
  void stop();

  const RelaySettings settings_;
  std::vector<std::unique_ptr<Worker>> workers_;

  mutable std::mutex mutex_;  // guards all below, and the state within workers_
  std::condition_variable wake_;
  std::deque<std::shared_ptr<Chunk>> chunks_;  // not yet delivered, in order
  std::uint64_t next_;                         // first position that is not in a chunk yet
  Clock::time_point last_delivery_;
  std::vector<std::string> notes_;
  bool done_ = false;
};

}  // namespace frag
