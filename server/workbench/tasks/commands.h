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

// Returns the command line "fragtrain", `start`, the options in `table`, and then `flags`, which
// are options of the terminal that no table has.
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

// Wraps a fragtrain command so that it prints its events as JSON, ends with the thread that starts
// it, and first takes the file `lock`, which a command left by a killed workbench may still hold.
std::vector<std::string> guarded(std::vector<std::string> command, const std::string& lock);

// Follows the growing log file of a command from guarded(). One thread at a time.
class CommandLog {
 public:
  explicit CommandLog(std::filesystem::path file) : file_(std::move(file)) {}

  // Deletes the log file and forgets its content. Call it before the next command starts.
  void clear();

  // Reads new lines, and returns "output" (the last 16 KiB, as text), the current "progress" event,
  // the first "left_out" event, the "announced" duration, and the "notices" of an error.
  Json describe();
  // Returns the command's error message, or else a sentence about its exit `status`.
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
