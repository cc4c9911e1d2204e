// SPDX-License-Identifier: Apache-2.0
//
// Who has done what in a laboratory, as lines of JSON that are only ever added. It lies outside the
// state folder, so it tells a restored laboratory what to withdraw, revoke and remove again. It
// names people and the ids of projects, but no file and no patient.
//
// Thread-safe; several processes may add to one log.
#pragma once

#include <cstdint>
#include <filesystem>
#include <mutex>
#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::workbench {

inline constexpr const char* kLogFile = "log.jsonl";
// Those who act without a link. No person can have such a name.
inline constexpr const char *kByOperator = "(operator)", *kByServer = "(server)";

class ActionLog {
 public:
  // The folder need not exist. A line that is damaged gets a warning. Errc::io.
  explicit ActionLog(std::filesystem::path folder);

  const std::filesystem::path& folder() const { return folder_; }

  // Returns the entry, with its `time` and `id`, once it is on the disk. Errc::io.
  Json add(const std::string& by, const std::string& action, const Json& more = Json::object());
  // The same, but a failure is only a warning: deleting must work on a full disk too.
  void note(const std::string& by, const std::string& action, const Json& more = Json::object());
  // Adds the entries of another log that this one lacks.
  void take_over(const ActionLog& other);

  // From the disk, in the order of their times. An empty `action` stands for all.
  std::vector<Json> entries(const std::string& action = "") const;
  // Those of the action "withdraw", from memory. The list only grows.
  std::vector<Json> withdrawals() const;
  std::size_t withdrawal_count() const;

 private:
  std::vector<Json> read(std::uint64_t& damaged) const;
  void append(const std::vector<Json>& entries);

  const std::filesystem::path folder_;
  mutable std::mutex mutex_;  // guards withdrawals_
  std::vector<Json> withdrawals_;
};

}  // namespace frag::workbench
