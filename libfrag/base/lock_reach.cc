// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/lock_reach.h"

#include <algorithm>
#include <atomic>
#include <fstream>
#include <sstream>
#include <vector>

#include "libfrag/base/events.h"
#include "libfrag/base/text.h"

namespace frag {
namespace {

// Blanks and backslashes are written in octal.
std::string escaped_as_mount(const std::string& path) {
  std::string text;
  for (const char letter : path) {
    text += letter == ' ' ? "\\040" : letter == '\\' ? "\\134" : std::string(1, letter);
  }
  return text;
}

}  // namespace

std::string doubt_about_locks(const std::filesystem::path& folder, std::string_view mounts,
                              bool has_file) {
  const std::string place = escaped_as_mount(folder.string()) + "/";
  std::string type, options;
  std::size_t longest = 0;
  for (const std::string& line : split_text(mounts, '\n')) {
    const std::vector<std::string> fields = split_text(line, ' ');
    if (fields.size() < 4) continue;
    const std::string point = fields[1] == "/" ? "/" : fields[1] + "/";
    if (!place.starts_with(point) || point.size() < longest) continue;
    longest = point.size();
    type = fields[2];
    options = fields[3];
  }
  // Disks of this machine, such as those with NTFS, are fuseblk, and containers have overlays.
  if ((type == "fuse" || type.starts_with("fuse.")) && type != "fuse.fuse-overlayfs")
    return "it is mounted with FUSE, which may keep locks to itself";
  const std::vector<std::string> shared{"nfs", "nfs4", "cifs", "smb3", "ceph", "lustre", "gpfs"};
  if (!std::ranges::contains(shared, type)) return {};
  for (const std::string& option : split_text(options, ',')) {
    if (option == "nolock" || option == "nobrl" || option == "local_lock=all" ||
        option == "local_lock=flock" || option == "localflock" || option == "noflock")
      return "it is mounted with the option " + option;
  }
  return has_file ? "" : "no file for the lock can be made next to it";
}

void tell_reach_of_lock(const std::filesystem::path& folder, bool has_file) {
  static std::atomic<bool> told = false;
  if (told) return;
  std::ostringstream mounts;
  mounts << std::ifstream("/proc/self/mounts").rdbuf();
  const std::string doubt = doubt_about_locks(folder, mounts.str(), has_file);
  if (doubt.empty() || told.exchange(true)) return;
  tell_warning("the lock of " + folder.string() + " may hold on this machine only, because " +
               doubt + "; do not change it from another machine at the same time");
}

}  // namespace frag
