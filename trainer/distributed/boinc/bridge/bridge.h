// SPDX-License-Identifier: Apache-2.0
//
// Makes each lease of an aggregator a work unit of an engine, and each finished unit a result for
// the aggregator. To the aggregator, the bridge is as many workers as the job has partitions.
//
// The state is saved before every step that has an effect elsewhere. So after a restart at any
// moment, each lease has one unit, and no result is lost. Belongs to one thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "trainer/distributed/boinc/bridge/engine.h"
#include "trainer/distributed/boinc/bridge/folder.h"
#include "trainer/distributed/boinc/bridge/state.h"
#include "trainer/distributed/client/aggregator_link.h"

namespace frag::bridge {

struct BridgeOptions {
  std::string aggregator;            // base URL
  std::string token;                 // to join with; may be empty on loopback
  std::vector<std::string> mirrors;  // for the hosts, instead of the job's; may be empty
  std::int64_t most = 0;             // partitions to take at once; 0: all
};

class Bridge {
 public:
  // `engine` must outlive this object. Errors as read_state().
  Bridge(Engine& engine, Folder folder, BridgeOptions options);

  // Does everything that is due, and returns whether that was anything. Throws Errc::unavailable if
  // the aggregator does not answer, and Errc::io if the engine fails; call again later. Throws
  // Errc::refused if hosts cannot do the job's tasks.
  bool pass();

 private:
  using Clock = std::chrono::steady_clock;

  void create_missing_units();
  std::optional<rounds::JobStatus> newest_job();
  void deliver();
  std::string deliver(const Unit& unit, const Finished& finished);
  void end_units_over(const rounds::JobStatus& job);
  void keep_leases();
  void take_tasks(const rounds::JobStatus& job);
  void join_up_to(std::size_t count);
  bool is_busy(const Member& member) const;
  std::optional<rounds::Lease> ask(Member& member);
  void expect_portable(const rounds::Lease& lease);
  void add_units(const std::vector<rounds::Lease>& leases, const std::vector<std::string>& members);
  std::string stage_weights(std::int64_t version);
  void stage_task(const std::string& unit, rounds::Lease lease);
  void remove_old_weights(std::int64_t newest);

  trainer::AggregatorLink& as(const std::string& member);
  void get_token(Member& member);
  void save();

  Engine& engine_;
  const Folder folder_;
  const BridgeOptions options_;
  State state_;
  std::uint64_t saves_ = 0;
  trainer::AggregatorLink owner_;                   // shows the token to join with
  trainer::AggregatorLink worker_;                  // shows that of a member
  std::map<std::int64_t, std::string> staged_;      // weights by version
  std::map<std::string, Clock::time_point> beats_;  // when each unit's lease was renewed
};

}  // namespace frag::bridge
