// SPDX-License-Identifier: Apache-2.0
//
// How many processors this process may use. Every default number of threads comes from here.
// Thread-safe.
#pragma once

#include <filesystem>
#include <optional>
#include <string_view>
#include <vector>

namespace frag {

// Returns how many processors to use, at least 1: the number of allowed_processors(), capped by
// processor_quota(), and divided by the number of processes given to share_processors().
int usable_processors();

// Makes usable_processors() share the processors among `processes` processes, including this one.
void share_processors(int processes);

// The numbers of the processors that the caller may run on (taskset, cpusets, Slurm), ascending.
std::vector<int> allowed_processors();

// Returns the lowest CPU limit of this process's cgroups (version 1 or 2) and their parents, in
// processors and rounded up; nullopt if there is none. Such limits come from docker --cpus,
// Kubernetes or systemd's CPUQuota. `root` is for tests.
std::optional<int> processor_quota(const std::filesystem::path& root = "/");

struct QuotaFolder {
  std::filesystem::path path;
  int version = 2;
};
// Returns the folders of the process's CPU cgroups and their parents. `groups` and `mounts` are the
// texts of /proc/self/cgroup and /proc/self/mountinfo. Ignores lines that it does not understand.
std::vector<QuotaFolder> quota_folders(std::string_view groups, std::string_view mounts);

}  // namespace frag
