// SPDX-License-Identifier: Apache-2.0
//
// Keeps a worker in service for months: from job to job, through outages and new tokens, and only
// while the owner of its machine allows it.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "trainer/distributed/service/leave.h"

namespace frag::trainer {

struct Standing {
  Hours hours = {};
  bool on_battery = false;   // it may also compute then
  std::uint64_t memory = 0;  // most bytes; 0: any
  // Files with tokens. If one changes, the worker joins again.
  std::vector<std::filesystem::path> credentials = {};
  int yielding_threads = 0;  // with idle priority, those that it computes with; else 0
  std::function<void(const std::string&)> say = {};  // takes each line
  // Tells the aggregator why the worker asks for no work. It is repeated every minute.
  std::function<void(const std::string& why, bool is_failure)> excuse = [](const auto&, bool) {};
  // Called whenever the worker has served, and before it rests. It may replace the process, which
  // then begins with this `pause` after its next failure. `is_damaged`: LibTorch has failed.
  std::function<void(bool is_damaged, std::chrono::seconds pause)> refresh = [](bool, auto) {};
  std::optional<std::chrono::seconds> resumes = {};  // that pause, in such a new process
};

// Joins, and returns when the job has ended. Calls `check` at least between steps and polls, and
// gives up its lease if that throws.
using ServeJob = std::function<void(const std::function<void()>& check)>;

// Serves one job after another. After a failure it says why, and tries again after 2 s, doubling up
// to a minute. Returns on SIGINT and SIGTERM.
void stand_by(const Standing& standing, const ServeJob& serve);

}  // namespace frag::trainer
