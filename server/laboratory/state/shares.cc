// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/state/shares.h"

#include <fstream>

#include "libfrag/base/child_process.h"
#include "libfrag/base/error.h"
#include "server/workbench/files/offered_folders.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

// No cache answers statfs. Another process asks, because some drivers do not let their caller end.
Json wait_for_shares_of(const fs::path& folder) {
  std::vector<std::string> command{"stat", "-f", folder};
  std::ifstream mounts("/proc/self/mounts");
  for (std::string source, place, rest; std::getline(mounts >> source >> place, rest);) {
    if (is_within(place, folder)) command.push_back(place);
  }
  try {
    run_child(ending_with_this_thread(command), "/");
  } catch (const Error&) {  // an error is an answer too
  }
  return is_away(folder);  // drivers for object stores answer statfs themselves
}

}  // namespace

std::optional<Json> TimedCalls::run(const std::string& key, const std::function<Json()>& work,
                                    std::chrono::milliseconds patience) {
  std::unique_lock lock(mutex_);
  auto& last = last_[key];
  if (!last.second.valid() || last.second.wait_until(last.first) == std::future_status::ready)
    last = {std::chrono::steady_clock::now(), std::async(std::launch::async, work)};
  const auto [began, result] = last;
  lock.unlock();
  if (result.wait_until(began + patience) != std::future_status::ready) return std::nullopt;
  return result.get();
}

std::vector<fs::path> answering(std::vector<fs::path> folders, std::chrono::milliseconds patience) {
  static TimedCalls& looks =
      *new TimedCalls;  // never destroyed, or the program's end would wait for it
  const auto hangs = [](const fs::path& folder, std::chrono::milliseconds time) {
    return !looks.run(folder, std::bind_front(wait_for_shares_of, folder), time);
  };
  for (std::size_t i = 1; i < folders.size(); ++i) hangs(folders[i], {});  // all begin at once
  std::erase_if(folders, [&](const fs::path& folder) { return hangs(folder, patience); });
  return folders;
}

}  // namespace frag::workbench
