// SPDX-License-Identifier: Apache-2.0
//
// A temporary folder for images that this machine must not keep. If its process is killed, the next
// process that needs such a folder removes it.
#pragma once

#include <filesystem>

#include "libfrag/base/file_lock.h"

namespace frag {

// A temporary folder next to the cache of sources, which only this user can enter. Errc::io.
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

// Removes the PrivateFolders of ended processes. Only `certain` throws Errc::io if one remains.
enum class Removal { attempted, certain };
void remove_abandoned_folders(Removal removal = Removal::attempted);

}  // namespace frag
