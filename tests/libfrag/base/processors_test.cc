// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/processors.h"

#include <sched.h>
#include <catch2/catch.hpp>

#include <algorithm>
#include <future>
#include <map>
#include <string>

#include "tests/support/support.h"

using namespace frag;

namespace {

std::optional<int> quota_with(const std::map<std::string, std::string>& files) {
  const test::TempDir root;
  for (const auto& [name, text] : files) {
    std::filesystem::create_directories((root / name).parent_path());
    test::write_text(root / name, text + "\n");
  }
  return processor_quota(root.path());
}

}  // namespace

TEST_CASE("the lowest quota of a control group and its parents counts, rounded up") {
  std::map<std::string, std::string> files{
      {"proc/self/cgroup", "0::/pods/a:b/task"},
      {"proc/self/mountinfo",
       "29 1 8:1 / / rw - ext4 /dev/sda1 rw\n"
       "35 29 0:30 / /sys/fs/cgroup rw shared:9 - cgroup2 cgroup2 rw,nsdelegate"},
      {"sys/fs/cgroup/pods/a:b/task/cpu.max", "max 100000"},
      {"sys/fs/cgroup/other/cpu.max", "100000 100000"}};
  CHECK(!quota_with(files));
  files["sys/fs/cgroup/pods/a:b/cpu.max"] = "800000 100000";
  CHECK(quota_with(files) == 8);
  files["sys/fs/cgroup/pods/cpu.max"] = "125000 50000";
  CHECK(quota_with(files) == 3);
  files["sys/fs/cgroup/cpu.max"] = "1000 100000";
  CHECK(quota_with(files) == 1);
}

TEST_CASE("a quota of version 1 is found in a container that mounts its own group") {
  std::map<std::string, std::string> files{
      {"proc/self/cgroup", "5:cpuset:/elsewhere\n4:cpu,cpuacct:/docker/f00/job\n0::/"},
      {"proc/self/mountinfo",
       "40 36 0:35 /docker/f00 /groups/cpuset ro - cgroup cgroup rw,cpuset\n"
       "41 36 0:36 /docker/f00 /groups/cpu\\040time ro master:3 - cgroup cgroup rw,cpu,cpuacct\n"
       "42 36 0:36 /docker/f01 /neighbour ro - cgroup cgroup rw,cpu,cpuacct"},
      {"neighbour/cpu.cfs_quota_us", "100000"},
      {"neighbour/cpu.cfs_period_us", "100000"},
      {"groups/cpu time/job/cpu.cfs_quota_us", "-1"},
      {"groups/cpu time/job/cpu.cfs_period_us", "100000"},
      {"groups/cpu time/cpu.cfs_period_us", "100000"}};
  CHECK(!quota_with(files));
  files["groups/cpu time/cpu.cfs_quota_us"] = "400000";
  CHECK(quota_with(files) == 4);
  CHECK(!quota_with({}));
}

TEST_CASE("a thread that is bound to one processor may use one") {
  const int first = allowed_processors().front();
  auto bound = std::async(std::launch::async, [first] {
    cpu_set_t set{};
    CPU_SET(first, &set);
    return ::sched_setaffinity(0, sizeof set, &set) == 0 ? usable_processors() : -1;
  });
  CHECK(bound.get() == 1);
}

TEST_CASE("processes divide their processors, and each keeps one") {
  const int all = usable_processors();
  share_processors(2);
  CHECK(usable_processors() == std::max(1, all / 2));
  share_processors(all + 1);
  CHECK(usable_processors() == 1);
  share_processors(1);
  CHECK(usable_processors() == all);
}
