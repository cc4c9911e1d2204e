// SPDX-License-Identifier: Apache-2.0
//
// Finds an image again by its content, after its file was renamed or moved.
#pragma once

#include <filesystem>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "libfrag/labels/tables/named_rows.h"

namespace frag::workbench {

// A cache of fingerprints of the contents of files. Thread-safe.
class Contents {
 public:
  // Returns the fingerprint "BYTES-DIGEST" of `file`; empty if it cannot be read. Above 1 MiB, the
  // digest covers only 16 blocks, so a slide takes no longer than an image.
  std::string of(const std::filesystem::path& file);

 private:
  std::mutex mutex_;
  std::map<std::string, std::pair<std::string, std::string>> known_;  // stamp and content, by path
};

// Whether this process can open the regular `file`. Unlike may_read(), it sees Landlock's limits.
bool can_open(const std::filesystem::path& file);

// Returns a file's inode, size and mtime as a text, to notice changes; empty if it is no file.
std::string stamp_of(const std::filesystem::path& file);

// Strips page and box, as from "a.tif#2#0,0,64,64" to "a.tif", unless root/entry exists as it is.
std::string file_of_entry(const std::filesystem::path& root, const std::string& entry);

// Updates the `path` of each row whose file, known by its `content`, was renamed or moved below
// root/folder. If another image has taken the path and the row's own is nowhere, the path moves to
// the column `was`. Returns whether a cell has changed.
bool follow_contents(const NamedRows& table, const std::vector<NamedRows::Row*>& rows,
                     const std::filesystem::path& root, const std::string& folder,
                     Contents& contents);

// In the column `content`, this value pins a row to its path, whatever the file contains.
inline constexpr const char* kAnyContent = "any";

// Returns those fingerprints in `some` that two or more files below root/folder have.
std::set<std::string> copied_contents(const std::set<std::string>& some,
                                      const std::filesystem::path& root, const std::string& folder,
                                      Contents& contents);

// Returns "folder/name", or only `name` if `folder` is ".".
std::string below_root(const std::string& folder, const std::string& name);

}  // namespace frag::workbench
