// SPDX-License-Identifier: Apache-2.0
//
// Whoever touches a network share that hangs may never return. So the server looks at offered
// folders only through here, and threads that serve all projects wait for one only in an errand.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <future>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::workbench {

// What has not answered after the first hangs. Those who can do without it wait only the second.
inline constexpr std::chrono::milliseconds kPatience{10'000}, kGlance{1000};

// Thread-safe. The destructor waits for all work.
class Errands {
 public:
  // Starts `work` on a thread of its own, unless that of this key still runs. Returns its result or
  // throws its error; nullopt once it has run for `patience`.
  std::optional<Json> run(const std::string& key, const std::function<Json()>& work,
                          std::chrono::milliseconds patience = kPatience);

 private:
  std::mutex mutex_;  // guards last_
  std::map<std::string, std::pair<std::chrono::steady_clock::time_point, std::shared_future<Json>>>
      last_;
};

// Those that answer in that time, and so can be touched now. They may be missing. Thread-safe.
std::vector<std::filesystem::path> answering(std::vector<std::filesystem::path> folders,
                                             std::chrono::milliseconds patience = kPatience);

}  // namespace frag::workbench
