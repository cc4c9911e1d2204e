// SPDX-License-Identifier: Apache-2.0
//
// How the workbench runs fragtrain, and reads its events.
#pragma once

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/operations/tables.h"

namespace frag::workbench {

// The command of fragtrain that begins with `start`, has the settings of `table`, and ends with
// those `flags` that only a terminal has.
template <class Options>
std::vector<std::string> command_line(std::vector<std::string> start,
                                      const operations::Table<Options>& table,
                                      const std::vector<std::string>& flags = {}) {
  start.insert(start.begin(), "fragtrain");
  std::ranges::move(table.words(), std::back_inserter(start));
  std::ranges::copy(flags, std::back_inserter(start));
  return start;
}

// The labels of the page's controls, by the keys of their settings.
const Spelling& spelling_of_page();

// It prints its events as JSON, ends with this thread, and first waits for the end of one with that
// `lock` that a killed workbench has left.
std::vector<std::string> guarded(std::vector<std::string> command, const std::string& lock);

// Follows the growing file into which such a command writes. One thread at a time.
class CommandLog {
 public:
  explicit CommandLog(std::filesystem::path file) : file_(std::move(file)) {}

  // Removes the file, before the next command starts.
  void clear();

  // "output" has the last 16 KiB as people would see them. "progress" is the current event of that
  // kind, or null, and "left_out" the first of its kind. "announced" says how long it will take.
  Json describe();
  // The command's error, or how it ended.
  std::string why_it_failed(int status);

 private:
  void read_new_lines();
  void take(std::string_view line);

  std::filesystem::path file_;
  std::uint64_t read_ = 0;  // bytes, up to the end of a line
  std::string output_, announced_;
  Json progress_, left_out_;
  std::optional<std::string> error_;
  Json notices_ = Json::array();  // that of the error, with its text
};

}  // namespace frag::workbench
