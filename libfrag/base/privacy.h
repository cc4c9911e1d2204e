// SPDX-License-Identifier: Apache-2.0
//
// A new copy is no more readable than its source. Readers of images, datasets and results note what
// they open, and the functions of file.h then create files and folders that nobody else can read.
// Only the outermost new folder is restricted, so one chmod shares all of it.
//
// Noted sources count until the process ends. Thread-safe.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <set>
#include <utility>

namespace frag {

// Records who can read `path` through all folders above it, so that new files get no more readers.
// Ignores a missing path, the user's cache and the folders of exempt_from_privacy().
void note_source(const std::filesystem::path& path);

// Does note_source() for a folder and many files in it, faster than one call each. One thread only.
class FolderOfSources {
 public:
  explicit FolderOfSources(std::filesystem::path path) : path_(std::move(path)) {
    note_source(path_);
  }
  // Records who can read the file `name` in this folder. `folder` is the folder's open descriptor.
  void note(int folder, const char* name);

 private:
  const std::filesystem::path path_;
  std::set<gid_t> limits_;  // of the files so far
};

// Records that a source needs a token, password or key. New files are then for this user alone.
void note_private_source();

// Sets whether files in `folder` are exempt: they restrict no copies, and are not restricted. Use
// it for a temporary folder, which is private anyway, and for a cache of public files.
void exempt_from_privacy(const std::filesystem::path& folder, bool is_exempt);

// Returns the widest mode that the recorded sources allow for a new file or folder at `path`: 0777,
// 0750 or 0700. Unless it is 0777, call keep_private() after creating the file or folder.
mode_t allowed_mode(const std::filesystem::path& path);

// Restricts a file or folder of this user to allowed_mode(), and gives it to the group that may
// read the sources. Does nothing on a file system without permissions.
void keep_private(const std::filesystem::path& path);

// Gives `path` the mode, group and access control list of `model`, and as root also its owner. Only
// a member can set the group. If that fails and `is_enclosed` (the folders above admit only that
// group), all users get the group's read access instead. Returns false if the group loses access.
bool copy_permissions(const std::filesystem::path& model, const std::filesystem::path& path,
                      bool is_enclosed);

}  // namespace frag
