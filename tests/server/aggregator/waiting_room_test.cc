// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/waiting_room.h"

#include <catch2/catch.hpp>
#include <map>
#include <vector>

namespace frag::aggregator {
namespace {

struct Crowd {
  explicit Crowd(int all, int per_address = 0) {
    http::ConnectionLimits limits;
    limits.all = all;
    limits.per_address = per_address;
    room.limit(limits);
  }

  // Takes seats until there is none, and returns their number.
  int fill(Errand errand, const std::string& address = "desk") {
    for (int taken = 0;; ++taken) {
      try {
        seats.push_back(room.take(errand, address, 0));
      } catch (const ComeBack&) {
        return taken;
      }
    }
  }

  WaitingRoom room;
  std::vector<WaitingRoom::Seat> seats;
};

}  // namespace

TEST_CASE("idle workers leave seats for working ones, and all leave connections free") {
  Crowd crowd(512);
  CHECK(crowd.fill(Errand::idle) == 320);
  CHECK(crowd.fill(Errand::between) == 64);
  CHECK(crowd.fill(Errand::download) == 64);
  CHECK(crowd.fill(Errand::join) == 0);
  crowd.seats.clear();
  CHECK(crowd.fill(Errand::join) == 32);
  CHECK(crowd.fill(Errand::idle) == 288);
}

TEST_CASE("waiting workers do not use up the connections of their address") {
  Crowd crowd(512, 256);
  CHECK(crowd.fill(Errand::idle, "a router") == 160);
  CHECK(crowd.fill(Errand::idle, "another") == 160);
}

TEST_CASE("those who are sent away come back at an even pace") {
  Crowd crowd(8);
  crowd.fill(Errand::idle);
  std::map<int, int> per_second;
  for (int worker = 0; worker < 5'000; ++worker) {
    try {
      crowd.room.take(Errand::idle, "desk", 0);
    } catch (const ComeBack& later) {
      ++per_second[later.seconds()];
    }
  }
  CHECK(per_second.size() == 26);
  for (const auto& [second, workers] : per_second) CHECK(workers <= WaitingRoom::kReturnsPerSecond);
}

}  // namespace frag::aggregator
