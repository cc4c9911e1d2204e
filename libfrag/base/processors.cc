// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/processors.h"

#include <sched.h>

#include <algorithm>
#include <atomic>
#include <fstream>
#include <limits>
#include <numeric>
#include <sstream>
#include <string>
#include <thread>

#include "libfrag/base/text.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

std::atomic<int> g_sharing_processes = 1;

// Empty if it cannot be read. Not read_file(), because the kernel's files state wrong sizes.
std::string kernel_text(const fs::path& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

bool lists_cpu(const std::string& controllers) {
  return ("," + controllers + ",").find(",cpu,") != std::string::npos;
}

// A blank in the path of a mount is written as \040.
fs::path mount_path(std::string text) {
  constexpr std::string_view kBlank = "\\040";
  for (auto at = text.find(kBlank); at != std::string::npos; at = text.find(kBlank, at))
    text.replace(at, kBlank.size(), " ");
  return text;
}

// Lines are NUMBER:CONTROLLERS:PATH; version 2 names no controllers.
std::optional<fs::path> own_control_group(std::string_view groups, int version) {
  for (const std::string& line : split_text(groups, '\n')) {
    const std::vector<std::string> fields = split_text(line, ':');
    if (fields.size() < 3 || !(version == 2 ? fields[1].empty() : lists_cpu(fields[1]))) continue;
    return line.substr(fields[0].size() + fields[1].size() + 2);
  }
  return std::nullopt;
}

// Without a limit, version 2 says "max" and version 1 says -1.
std::optional<int> quota_in(const fs::path& folder, int version) {
  std::istringstream numbers(version == 2 ? kernel_text(folder / "cpu.max")
                                          : kernel_text(folder / "cpu.cfs_quota_us") + " " +
                                                kernel_text(folder / "cpu.cfs_period_us"));
  std::int64_t quota = 0;
  std::int64_t period = 0;
  if (!(numbers >> quota >> period) || quota <= 0 || period <= 0) return std::nullopt;
  return static_cast<int>(
      std::min<std::int64_t>((quota - 1) / period + 1, std::numeric_limits<int>::max()));
}

}  // namespace

std::vector<QuotaFolder> quota_folders(std::string_view groups, std::string_view mounts) {
  std::vector<QuotaFolder> folders;
  // Lines are: ID PARENT DEVICE ROOT FOLDER OPTIONS [TAGS...] - TYPE SOURCE CONTROLLERS
  for (const std::string& line : split_text(mounts, '\n')) {
    const std::vector<std::string> fields = split_text(line, ' ');
    constexpr std::size_t kFewestFields = 10;
    if (fields.size() < kFewestFields) continue;
    const std::string& type = fields[fields.size() - 3];
    if (type != "cgroup2" && (type != "cgroup" || !lists_cpu(fields.back()))) continue;
    const int version = type == "cgroup2" ? 2 : 1;
    const std::optional<fs::path> group = own_control_group(groups, version);
    if (!group) continue;
    // A container mounts its own group, not the root of all groups.
    const fs::path below = group->lexically_relative(mount_path(fields[3]));
    if (below.empty() || *below.begin() == "..") continue;
    fs::path folder = mount_path(fields[4]);
    folders.push_back({folder, version});
    for (const fs::path& name : below) {
      if (name != ".") folders.push_back({folder /= name, version});
    }
  }
  return folders;
}

std::optional<int> processor_quota(const fs::path& root) {
  std::optional<int> lowest;
  for (const QuotaFolder& folder : quota_folders(kernel_text(root / "proc/self/cgroup"),
                                                 kernel_text(root / "proc/self/mountinfo"))) {
    const std::optional<int> quota = quota_in(root / folder.path.relative_path(), folder.version);
    if (quota && (!lowest || *quota < *lowest)) lowest = quota;
  }
  return lowest;
}

std::vector<int> allowed_processors() {
  constexpr int kSets = 8;  // of 1,024 processors each; Linux supports 8,192
  std::vector<cpu_set_t> sets(kSets);
  const std::size_t bytes = sets.size() * sizeof(cpu_set_t);
  std::vector<int> numbers;
  if (::sched_getaffinity(0, bytes, sets.data()) != 0) {
    numbers.resize(std::thread::hardware_concurrency());
    std::iota(numbers.begin(), numbers.end(), 0);
    return numbers;
  }
  for (int number = 0; number < kSets * CPU_SETSIZE; ++number) {
    if (CPU_ISSET_S(number, bytes, sets.data())) numbers.push_back(number);
  }
  return numbers;
}

void share_processors(int processes) {
  g_sharing_processes = std::max(1, processes);
}

int usable_processors() {
  const int allowed = static_cast<int>(allowed_processors().size());
  return std::max(1, std::min(allowed, processor_quota().value_or(allowed)) / g_sharing_processes);
}

}  // namespace frag
