// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/commands.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/child_process.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/programs.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"

namespace frag::workbench {

std::string end_of_log(const std::filesystem::path& log) {
  constexpr std::uint64_t kShown = 16'384;
  if (!std::filesystem::exists(log)) return "";
  const FileReader file(log);
  const std::uint64_t count = std::min(kShown, file.size());
  std::string text(count, '\0');
  try {
    file.read_into(file.size() - count, text.data(), count);
  } catch (const Error&) {
    return "";  // the next task has just emptied it
  }
  return printable(count < file.size() ? text.substr(text.find('\n') + 1) : text);
}

std::string why_it_failed(int status, const std::string& output) {
  constexpr std::string_view kPrefix = "\nfragtrain: ";
  const std::string lines = "\n" + output;
  const std::size_t message = lines.rfind(kPrefix);
  if (status <= 128 && message != std::string::npos)
    return std::string(trimmed(lines.substr(message + kPrefix.size())));
  return "the command ended with status " + std::to_string(status) +
         (status > 128 ? ": it was killed, perhaps for lack of memory" : "");
}

std::vector<std::string> guarded(std::vector<std::string> command, const std::string& lock) {
  command.front() = installed_program(command.front());
  command.insert(command.begin(), {"flock", "--no-fork", lock, "env", "FRAG_PROGRESS_MS=300"});
  return ending_with_this_thread(std::move(command));
}

}  // namespace frag::workbench
