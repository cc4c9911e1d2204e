// SPDX-License-Identifier: Apache-2.0
//
// What the bridge must know after a restart: the workers for which it stands, and its work units.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::bridge {

// A worker in the aggregator's eyes. A worker holds one lease at a time, so the bridge has one for
// each partition.
struct Member {
  std::string name;
  std::string token = {};
};

struct Unit {
  std::string name;
  std::string member;  // the name of the worker that holds the lease
  std::string lease;   // its path in the protocol: "/v1/tasks/1-4-2-1"
  std::string task;    // its id
  std::int64_t job = 0;
  std::int64_t round = 0;
  bool ends_with_round = true;  // false for asynchronous rules
  double lease_s = 30;
  std::string weights;   // name of the staged file
  bool created = false;  // false: the bridge may have ended before or after creating it
  bool over = false;     // its lease is given up; a result would be late
};

struct State {
  std::string id;  // begins the names of all units and files, which must stay unique
  std::int64_t units_made = 0;
  std::vector<Member> members = {};
  std::vector<Unit> units = {};
};

// A new state, with an id of its own, if the file does not exist.
State read_state(const std::filesystem::path& path);
// Atomic. Only its owner can read the file, because it contains tokens.
void write_state(const std::filesystem::path& path, const State& state);

}  // namespace frag::bridge
