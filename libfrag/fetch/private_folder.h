// SPDX-License-Identifier: Apache-2.0
//
// A folder for images that this machine must not keep. If its process is killed, the next one that
// needs such a folder removes it.
#pragma once

#include <filesystem>

#include "libfrag/base/file_lock.h"

namespace frag {

// Lies next to the cache of sources, and only this user can enter it. Errc::io.
class PrivateFolder {
 public:
  PrivateFolder();
  ~PrivateFolder();
  PrivateFolder(const PrivateFolder&) = delete;
  PrivateFolder& operator=(const PrivateFolder&) = delete;

  const std::filesystem::path& path() const { return path_; }

 private:
  const std::filesystem::path path_;
  const FileLock lock_;
};

// Removes those whose process has ended. A failure is Errc::io only if that must be certain.
enum class Removal { attempted, certain };
void remove_abandoned_folders(Removal removal = Removal::attempted);

}  // namespace frag
