// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/private_folder.h"

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/file_cache.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/presence.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr LockOptions kOfPrivateFolder{.target = LockTarget::temporary_file};

fs::path private_root() {
  return usual_cache_folder().parent_path() / "private";
}

fs::path new_private_path() {
  constexpr std::size_t kNameBytes = 8;
  remove_abandoned_folders();
  make_folders(private_root());
  fs::permissions(private_root(), fs::perms::owner_all);
  return private_root() / random_hex(kNameBytes);
}

}  // namespace

// The lock comes first, so no folder is without one while its process lives.
PrivateFolder::PrivateFolder()
    : path_(new_private_path()), lock_(FileLock::wait(path_.string() + ".lock", kOfPrivateFolder)) {
  make_folders(path_);
}

PrivateFolder::~PrivateFolder() {
  std::error_code for_the_next;
  remove_tree(path_, for_the_next);
}

void remove_abandoned_folders(Removal removal) {
  std::error_code for_the_next;
  for (const fs::path& folder : entries_of(private_root())) {
    if (!fs::is_directory(folder, for_the_next)) continue;
    if (const auto lock = FileLock::try_lock(folder.string() + ".lock", kOfPrivateFolder))
      removal == Removal::certain ? remove_tree(folder) : remove_tree(folder, for_the_next);
  }
}

}  // namespace frag
