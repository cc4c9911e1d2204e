// SPDX-License-Identifier: Apache-2.0
//
// How many processors this process may use. Every default number of threads comes from here.
//
// Thread-safe.
#pragma once

#include <filesystem>
#include <optional>
#include <string_view>
#include <vector>

namespace frag {

// At least 1: the allowed_processors(), but no more than the processor_quota(), and of these the
// part that share_processors() leaves.
int usable_processors();

// Says that `processes` processes, including this one, compute on the same processors.
void share_processors(int processes);

// The numbers of the processors that the caller may run on (taskset, cpusets, Slurm), ascending.
std::vector<int> allowed_processors();

// The lowest limit on processor time among this process's control groups and their parents
// (docker --cpus, Kubernetes, systemd's CPUQuota), in processors and rounded up; nullopt without
// one. Knows versions 1 and 2. `root` is for tests.
std::optional<int> processor_quota(const std::filesystem::path& root = "/");

struct QuotaFolder {
  std::filesystem::path path;
  int version = 2;
};
// The folders of those control groups, from the texts of /proc/self/cgroup and
// /proc/self/mountinfo. Ignores lines that it does not understand.
std::vector<QuotaFolder> quota_folders(std::string_view groups, std::string_view mounts);

}  // namespace frag
