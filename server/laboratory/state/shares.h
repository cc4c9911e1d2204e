// SPDX-License-Identifier: Apache-2.0
//
// Timeouts for network shares, on which a call may hang for ever. The server touches an offered
// folder only after answering(), and threads that serve all projects wait for one only via
// TimedCalls.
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

// Timeouts: after kPatience, a share counts as hanging. Callers that can do without it use kGlance.
inline constexpr std::chrono::milliseconds kPatience{10'000}, kGlance{1000};

// Runs calls that may hang on threads of their own. Thread-safe. The destructor waits for all.
class TimedCalls {
 public:
  // Starts `work` on a new thread, or joins the call with this `key` that still runs. Returns its
  // result or throws its error; nullopt once that call has run for `patience`.
  std::optional<Json> run(const std::string& key, const std::function<Json()>& work,
                          std::chrono::milliseconds patience = kPatience);

 private:
  std::mutex mutex_;  // guards last_
  std::map<std::string, std::pair<std::chrono::steady_clock::time_point, std::shared_future<Json>>>
      last_;
};

// Returns the `folders` that answer within `patience`, if only to say they are absent. Thread-safe.
std::vector<std::filesystem::path> answering(std::vector<std::filesystem::path> folders,
                                             std::chrono::milliseconds patience = kPatience);

}  // namespace frag::workbench
