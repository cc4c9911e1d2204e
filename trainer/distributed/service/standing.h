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
  bool on_battery = false;   // whether the worker may also compute on battery
  std::uint64_t memory = 0;  // the worker's memory limit in bytes; 0: none
  // Files with tokens. If one changes, the worker joins again.
  std::vector<std::filesystem::path> credentials = {};
  int yielding_threads = 0;  // compute threads that pause for other programs; 0: never pause
  std::function<void(const std::string&)> say = {};  // logs a line
  // Tells the aggregator why the worker asks for no work. Called every minute while it stays away.
  std::function<void(const std::string& why, bool is_failure)> excuse = [](const auto&, bool) {};
  // Called after each job or failure, and before the worker rests. It may restart the process,
  // which then waits `pause` after its next failure. `is_damaged`: LibTorch has failed.
  std::function<void(bool is_damaged, std::chrono::seconds pause)> refresh = [](bool, auto) {};
  std::optional<std::chrono::seconds> resumes = {};  // after a restart by `refresh`, its `pause`
};

// Joins the aggregator and works until the job ends. Must call `check` at least between steps and
// polls, and give up its lease if `check` throws.
using ServeJob = std::function<void(const std::function<void()>& check)>;

// Calls `serve` for job after job, whenever `standing` allows. Logs a failure and retries after 2
// s, doubling up to a minute. Returns on SIGINT and SIGTERM.
void stand_by(const Standing& standing, const ServeJob& serve);

}  // namespace frag::trainer
