// SPDX-License-Identifier: Apache-2.0
//
// Connection limits of a server: in total, per address, and a small reserve for health checks.
//
// A connection over the limits takes a place in the reserve. Its request is answered if it is a
// health check and refused otherwise. If the reserve is full, its oldest silent connection is
// dropped, so that peers that connect and send little cannot lock out health checks. If places are
// taken, idle connections (between requests) give way to new ones, and so do those whose peer has
// been sending a request for more than `slow_after`. Thread-safe; open() may block.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace frag::http {

struct ConnectionLimits {
  int all = 0;          // 0: no limits at all
  int per_address = 0;  // 0: no limit per address
  int reserve = 16;
  std::vector<std::string> unlimited;  // addresses exempt from per_address: proxies
  // How long a connection waits for a place in the reserve before it is refused. Refused
  // connections there leave within moments.
  std::chrono::milliseconds patience{1000};
  std::chrono::milliseconds slow_after{1000};
  // With more connections than this, each closes after its answer, which costs less than dropping
  // an idle one later. 0: they stay open.
  int kept = 0;
  // How long a connection waits for a regular place if all are taken, as long as others end at
  // least once per `slow_after`. So a burst is served late instead of being refused.
  std::chrono::milliseconds queueing{0};
};

class Connections {
 public:
  using Clock = std::chrono::steady_clock;

  enum class Place {
    regular,
    reserved,  // for health checks only
    refused,   // not even those
  };
  enum class State { silent, busy, idle };  // before the first request, during one, after one

  struct Connection {
    std::string address;
    int port = 0;
    Place place = Place::regular;
    State state = State::silent;
    bool dropped = false;  // told to close, and no longer counted
    // Since when, and until when, the server waits for the rest of a request's head or body.
    std::optional<Clock::time_point> waits_since = std::nullopt, due = std::nullopt;
  };
  using Handle = std::list<Connection>::iterator;

  // `end` closes the connection of a peer (address, port). That Connection exists for as long as
  // the call runs. `end` must not call back into this object.
  using Drop = void (*)(const std::string& address, int port);
  Connections(ConnectionLimits limits, Drop end) : limits_(std::move(limits)), drop_(end) {}

  Handle open(const std::string& address, int port);
  void set_state(Handle connection, State state);
  // The peer must send its body within this time; nullopt once it has.
  void limit_body(Handle connection, std::optional<std::chrono::milliseconds> time);
  // Stops reading from peers whose time is over.
  void end_overdue();
  void close(Handle connection);
  // Whether a connection may stay open after its answer.
  bool may_keep() const;
  // Closes a connection that was refused.
  void drop(Handle connection);

  struct Stats {
    std::size_t open = 0, busy = 0;
    std::uint64_t accepted = 0, refused = 0,
                  dropped = 0;  // dropped: silent or idle, to free a place
    std::optional<Clock::time_point> last_refused = std::nullopt;
  };
  Stats stats() const;
  // Counts a request refused because its connection is in the reserve.
  void count_refused();

 private:
  void tally(const Connection& one, int step);
  void mark_dropped(Connection& one);
  bool make_room(Place place, State state, const std::string* address);
  bool end_slow(const std::string* address);
  bool is_over_limit(const std::string& address) const;
  void queue_for_place(const std::string& address, std::unique_lock<std::mutex>& lock);
  Place place_for(const std::string& address);

  const ConnectionLimits limits_;
  const Drop drop_;

  mutable std::mutex mutex_;           // guards all below
  std::condition_variable changed_;    // a connection ended or became idle
  std::list<Connection> connections_;  // oldest first
  // Of those that are not dropped.
  std::map<Place, int> in_place_;
  std::map<std::string, int> regular_of_;  // by address
  int idle_ = 0;
  std::uint64_t accepted_ = 0, refused_ = 0, dropped_ = 0;
  std::optional<Clock::time_point> last_refused_;
  Clock::time_point last_ended_ = Clock::time_point::min();  // of the regular connections
};

// Shuts down this process's socket whose peer is (address, port), if there is one.
void shut_down_peer(const std::string& address, int port);

}  // namespace frag::http
