// SPDX-License-Identifier: Apache-2.0
#include "server/confinement.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <cstdint>
#include <fstream>
#include <set>
#include <string>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"

namespace frag {
namespace {

// As in <linux/landlock.h>, which the headers of older kernels lack.
namespace landlock {
constexpr long kCreateRuleset = 444, kAddRule = 445, kRestrictSelf = 446;
constexpr int kPathBeneath = 1;
constexpr std::uint64_t kExecute = 1, kWriteFile = 2, kReadFile = 4, kReadFolder = 8;
constexpr std::uint64_t kAllOfVersion2 = (1 << 14) - 1, kTruncate = 1 << 14;
struct [[gnu::packed]] Rule {
  std::uint64_t allowed;
  std::int32_t beneath;
};
}  // namespace landlock

// A change of the user clears the signal that ends this process with its parent.
void leave_root() {
  if (::geteuid() != 0) return;
  int signal = 0;
  ::prctl(PR_GET_PDEATHSIG, &signal);
  const pid_t parent = ::getppid();
  const passwd* user = ::getpwnam("nobody");
  if (user == nullptr || ::setgroups(0, nullptr) != 0 || ::setgid(user->pw_gid) != 0 ||
      ::setuid(user->pw_uid) != 0)
    throw Error(Errc::io, "cannot become the user \"nobody\"; run as an ordinary user");
  ::prctl(PR_SET_PDEATHSIG, signal);
  if (signal != 0 && ::getppid() != parent) throw Error(Errc::io, "its parent has ended");
}

void allow_beneath(int rules, const std::filesystem::path& place, std::uint64_t rights) {
  using namespace landlock;
  if (std::error_code absent; !is_directory(place, absent))
    rights &= kExecute | kWriteFile | kReadFile | kTruncate;
  const Rule rule{rights, ::open(place.c_str(), O_PATH | O_CLOEXEC)};
  if (rule.beneath < 0) return;
  ::syscall(kAddRule, rules, kPathBeneath, &rule, 0);
  ::close(rule.beneath);
}

}  // namespace

bool confine(const AllowedPlaces& places) {
  using namespace landlock;
  ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  if (!can_confine()) return false;
  const std::uint64_t all = kAllOfVersion2 | (landlock_version() > 2 ? kTruncate : 0);
  const auto rules = static_cast<int>(::syscall(kCreateRuleset, &all, sizeof all, 0));
  if (rules < 0) return false;
  for (const auto& place : places.writable) allow_beneath(rules, place, all & ~kExecute);
  for (const auto& place : places.readable) allow_beneath(rules, place, kReadFile | kReadFolder);
  for (const auto& place : places.programs)
    allow_beneath(rules, place, kExecute | kReadFile | kReadFolder);
  const bool is_confined = ::syscall(kRestrictSelf, rules, 0) == 0;
  ::close(rules);
  return is_confined;
}

std::vector<std::filesystem::path> folders_of_libraries() {
  std::set<std::filesystem::path> folders;
  std::ifstream maps("/proc/self/maps");
  for (std::string line; std::getline(maps, line);) {
    const std::filesystem::path file = line.substr(std::min(line.find('/'), line.size()));
    if (file.filename().string().find(".so") != std::string::npos)
      folders.insert(file.parent_path());
  }
  return {folders.begin(), folders.end()};
}

// libvips loads modules from the folder of its library.
bool confine_to(const std::filesystem::path& folder) {
  AllowedPlaces places{.writable = {folder}, .readable = folders_of_libraries()};
  places.readable.insert(places.readable.end(),
                         {"/dev/urandom", "/etc/hosts", "/etc/ld.so.cache", "/etc/nsswitch.conf",
                          "/proc/self", "/sys", "/proc/cpuinfo", "/proc/meminfo"});
  leave_root();
  return confine(places);
}

}  // namespace frag
