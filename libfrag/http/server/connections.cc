// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/server/connections.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <iterator>
#include <map>
#include <memory>
#include <utility>

namespace frag::http {

Connections::Handle Connections::open(const std::string& address, int port) {
  std::unique_lock lock(mutex_);
  ++accepted_;
  queue_for_place(address, lock);
  Place place = place_for(address);
  if (place == Place::refused) {
    changed_.wait_for(lock, limits_.patience,
                      [&] { return (place = place_for(address)) != Place::refused; });
  }
  if (place == Place::refused) {
    ++refused_;
    last_refused_ = Clock::now();
  }
  connections_.push_back({address, port, place, State::silent, false, Clock::now()});
  tally(connections_.back(), 1);
  return std::prev(connections_.end());
}

bool Connections::is_over_limit(const std::string& address) const {
  const auto taken = regular_of_.find(address);
  return limits_.per_address > 0 && std::ranges::count(limits_.unlimited, address) == 0 &&
         taken != regular_of_.end() && taken->second >= limits_.per_address;
}

// An address over its own limit does not wait, or it could occupy the threads that do.
void Connections::queue_for_place(const std::string& address, std::unique_lock<std::mutex>& lock) {
  const Clock::time_point latest = Clock::now() + limits_.queueing;
  const auto until = [&] { return std::min(latest, last_ended_ + limits_.slow_after); };
  while (Clock::now() < until() && in_place_[Place::regular] >= limits_.all &&
         !is_over_limit(address) && !make_room(Place::regular, State::idle, nullptr)) {
    changed_.wait_until(lock, until());
  }
}

Connections::Place Connections::place_for(const std::string& address) {
  if (limits_.all == 0) return Place::regular;
  if (is_over_limit(address) && !make_room(Place::regular, State::idle, &address) &&
      !end_slow(&address)) {
    // The address is over its limit: try the reserve.
  } else if (in_place_[Place::regular] < limits_.all ||
             make_room(Place::regular, State::idle, nullptr) || end_slow(nullptr)) {
    return Place::regular;
  }
  const bool room = in_place_[Place::reserved] < limits_.reserve ||
                    make_room(Place::reserved, State::idle, nullptr) ||
                    make_room(Place::reserved, State::silent, nullptr);
  return room ? Place::reserved : Place::refused;
}

void Connections::tally(const Connection& one, int step) {
  if (one.dropped) return;
  in_place_[one.place] += step;
  if (one.state == State::idle) idle_ += step;
  if (one.place == Place::regular && (regular_of_[one.address] += step) == 0)
    regular_of_.erase(one.address);
}

void Connections::mark_dropped(Connection& one) {
  tally(one, -1);
  one.dropped = true;
  drop_(one.address, one.port);
}

// Drops the oldest connection of that kind; false if there is none.
bool Connections::make_room(Place place, State state, const std::string* address) {
  if (state == State::idle && idle_ == 0) return false;
  for (Connection& one : connections_) {
    const bool fits = !one.dropped && one.place == place && one.state == state &&
                      (address == nullptr || one.address == *address);
    if (!fits) continue;
    ++dropped_;
    mark_dropped(one);
    return true;
  }
  return false;
}

// Drops the regular connection that waits longest for its peer; false if none is slow.
bool Connections::end_slow(const std::string* address) {
  const Clock::time_point slow = Clock::now() - limits_.slow_after;
  Connection* slowest = nullptr;
  for (Connection& one : connections_) {
    const bool fits = !one.dropped && one.place == Place::regular &&
                      one.waits_since.value_or(Clock::time_point::max()) < slow &&
                      (address == nullptr || one.address == *address);
    if (fits && (slowest == nullptr || one.waits_since < slowest->waits_since)) slowest = &one;
  }
  if (slowest == nullptr) return false;
  ++dropped_;
  mark_dropped(*slowest);
  return true;
}

void Connections::limit_body(Handle connection, std::optional<std::chrono::milliseconds> time) {
  const std::lock_guard lock(mutex_);
  connection->waits_since = time ? std::optional(Clock::now()) : std::nullopt;
  connection->due = time ? std::optional(Clock::now() + *time) : std::nullopt;
}

void Connections::end_overdue() {
  const Clock::time_point now = Clock::now();
  const std::lock_guard lock(mutex_);
  for (Connection& one : connections_) {
    if (!one.due || *one.due > now) continue;
    one.due.reset();
    drop_(one.address, one.port);
  }
}

void Connections::set_state(Handle connection, State state) {
  const std::lock_guard lock(mutex_);
  tally(*connection, -1);
  connection->state = state;
  tally(*connection, 1);
  connection->waits_since.reset();
  connection->due.reset();
  if (state == State::idle) changed_.notify_one();
}

void Connections::close(Handle connection) {
  const std::lock_guard lock(mutex_);
  if (connection->place == Place::regular) last_ended_ = Clock::now();
  tally(*connection, -1);
  connections_.erase(connection);
  changed_.notify_one();
}

void Connections::drop(Handle connection) {
  const std::lock_guard lock(mutex_);
  mark_dropped(*connection);
}

void Connections::count_refused() {
  const std::lock_guard lock(mutex_);
  ++refused_;
  last_refused_ = Clock::now();
}

bool Connections::may_keep() const {
  const std::lock_guard lock(mutex_);
  return limits_.kept == 0 || connections_.size() <= static_cast<std::size_t>(limits_.kept);
}

Connections::Stats Connections::stats() const {
  const std::lock_guard lock(mutex_);
  const auto busy = std::count_if(connections_.begin(), connections_.end(),
                                  [](const Connection& one) { return one.state == State::busy; });
  return {connections_.size(), static_cast<std::size_t>(busy), accepted_, refused_, dropped_,
          last_refused_};
}

namespace {

using PeerAddress = std::pair<std::string, int>;  // the address is in CivetWeb's notation

// nullopt unless `fd` is a connected socket.
std::optional<PeerAddress> peer_of_socket(int fd) {
  sockaddr_storage peer{};
  socklen_t size = sizeof peer;
  if (::getpeername(fd, reinterpret_cast<sockaddr*>(&peer), &size) != 0) return std::nullopt;
  std::array<char, INET6_ADDRSTRLEN> text{};
  if (peer.ss_family == AF_INET) {
    const auto& v4 = reinterpret_cast<const sockaddr_in&>(peer);
    ::inet_ntop(AF_INET, &v4.sin_addr, text.data(), text.size());
    return PeerAddress(text.data(), ntohs(v4.sin_port));
  }
  if (peer.ss_family != AF_INET6) return std::nullopt;
  const auto& v6 = reinterpret_cast<const sockaddr_in6&>(peer);
  ::inet_ntop(AF_INET6, &v6.sin6_addr, text.data(), text.size());
  return PeerAddress(text.data(), ntohs(v6.sin6_port));
}

std::map<PeerAddress, int> sockets_by_peer() {
  std::map<PeerAddress, int> sockets;
  const std::unique_ptr<DIR, int (*)(DIR*)> open_files(::opendir("/proc/self/fd"), ::closedir);
  if (!open_files) return sockets;
  while (const dirent* entry = ::readdir(open_files.get())) {
    const int fd = std::atoi(entry->d_name);
    if (const auto peer = fd > 2 ? peer_of_socket(fd) : std::nullopt) sockets.emplace(*peer, fd);
  }
  return sockets;
}

}  // namespace

// A search takes milliseconds. Old connections are dropped first, so one serves many calls.
void shut_down_peer(const std::string& address, int port) {
  static std::mutex mutex;
  static std::map<PeerAddress, int> sockets;
  const PeerAddress peer(address, port);
  const std::lock_guard lock(mutex);
  if (!sockets.contains(peer) || peer_of_socket(sockets.at(peer)) != peer)
    sockets = sockets_by_peer();
  if (sockets.contains(peer)) ::shutdown(sockets.at(peer), SHUT_RD);
}

}  // namespace frag::http
