// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/tasks/task_limits.h"

#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <sstream>
#include <vector>

#include "libfrag/base/text.h"

namespace frag::workbench {
namespace {

// Of all processes below this one, without the files that they map. A limit of the address space
// would be simpler, but LibTorch and CUDA reserve far more than they use.
std::uint64_t memory_of_commands() {
  std::multimap<std::int64_t, std::int64_t> children;
  std::error_code gone;
  for (const auto& entry : std::filesystem::directory_iterator("/proc", gone)) {
    const auto process = parse_integer(entry.path().filename().string());
    std::string line, state;
    if (!process || !std::getline(std::ifstream(entry.path() / "stat"), line)) continue;
    std::int64_t parent = 0;
    std::istringstream(line.substr(line.rfind(')') + 1)) >> state >> parent;
    children.emplace(parent, *process);
  }
  std::uint64_t pages = 0;
  for (std::vector<std::int64_t> open{::getpid()}; !open.empty();) {
    const auto child = children.extract(open.back());
    if (!child) {
      open.pop_back();
      continue;
    }
    open.push_back(child.mapped());
    std::uint64_t size = 0, resident = 0, of_files = 0;
    std::ifstream("/proc/" + std::to_string(child.mapped()) + "/statm") >> size >> resident >>
        of_files;
    pages += resident - std::min(resident, of_files);
  }
  return pages * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

}  // namespace

std::string TaskLimits::excess() {
  const Clock::time_point now = Clock::now();
  const std::chrono::duration<double> most(60 * terms_.task_minutes);
  if (terms_.task_minutes > 0 && now - began_ > most) {
    return "it has reached the " + format_seconds(most.count()) +
           " that the operator allows a task; start it again, which keeps the features and the "
           "finished parts, or ask the operator for more time";
  }
  if (terms_.task_memory == 0 || now < next_look_) return "";
  next_look_ = now + std::chrono::milliseconds(500);
  if (memory_of_commands() <= terms_.task_memory) return "";
  return "it needs more than the " + format_bytes(terms_.task_memory) +
         " of memory that the operator allows a project; use fewer or smaller images, or ask the "
         "operator for more";
}

}  // namespace frag::workbench
