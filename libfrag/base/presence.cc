// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/presence.h"

#include <sys/stat.h>

#include <optional>

#include "libfrag/base/error.h"

namespace frag {

std::vector<std::filesystem::path> entries_of(const std::filesystem::path& folder) {
  std::vector<std::filesystem::path> entries;
  std::error_code failure;
  for (std::filesystem::directory_iterator next(folder, failure), end; !failure && next != end;
       next.increment(failure))
    entries.push_back(next->path());
  if (!failure || failure == std::errc::no_such_file_or_directory ||
      failure == std::errc::not_a_directory)
    return entries;
  throw Error(Errc::io, "list " + folder.string() + ": " + failure.message());
}

std::filesystem::path mount_point_of(const std::filesystem::path& path) {
  std::filesystem::path top;
  std::optional<dev_t> device;
  for (std::filesystem::path folder = std::filesystem::absolute(path);;
       folder = folder.parent_path()) {
    if (struct stat state{}; ::stat(folder.c_str(), &state) == 0 && S_ISDIR(state.st_mode)) {
      if (device && state.st_dev != *device) return top;
      device = state.st_dev;
      top = folder;
    }
    if (!folder.has_relative_path()) return top;
  }
}

}  // namespace frag
