// SPDX-License-Identifier: Apache-2.0
//
// The audit log of a laboratory: who has done what, as append-only lines of JSON. It lies outside
// the state folder, so it tells a restored laboratory what to withdraw, revoke and remove again. It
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
// The `by` of entries that the operator or the server makes. No person can have such a name.
inline constexpr const char *kByOperator = "(operator)", *kByServer = "(server)";

class ActionLog {
 public:
  // Opens the log in `folder`, which need not exist. Warns of damaged lines. Errc::io.
  explicit ActionLog(std::filesystem::path folder);

  const std::filesystem::path& folder() const { return folder_; }

  // Durably appends an entry with the keys of `more`. Returns it with `time` and `id`. Errc::io.
  Json add(const std::string& by, const std::string& action, const Json& more = Json::object());
  // Appends an entry, but only warns if that fails: deleting must work on a full disk too.
  void note(const std::string& by, const std::string& action, const Json& more = Json::object());
  // Appends the entries of `other` that this log lacks.
  void take_over(const ActionLog& other);

  // Reads the entries with this `action` (empty: all) from the disk, sorted by time.
  std::vector<Json> entries(const std::string& action = "") const;
  // Returns the entries with the action "withdraw", from memory. The list only grows.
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
