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

// Thread-safe.
class Contents {
 public:
  // "BYTES-DIGEST", which is kept while the file is unchanged; empty if it cannot be read. Of a
  // file over 1 MiB, the digest is of 16 blocks, so a slide takes no longer than an image.
  std::string of(const std::filesystem::path& file);

 private:
  std::mutex mutex_;
  std::map<std::string, std::pair<std::string, std::string>> known_;  // stamp and content, by path
};

// Whether it is a file that this process can open. Unlike may_read(), it knows the confinement.
bool can_open(const std::filesystem::path& file);

// It changes when a file is written or replaced; empty if there is none.
std::string stamp_of(const std::filesystem::path& file);

// "a.tif" for "a.tif#2#0,0,64,64", unless a file below `root` has that whole name.
std::string file_of_entry(const std::filesystem::path& root, const std::string& entry);

// Brings these rows of a table with the columns `path`, `content` and `was` in line with the files
// below root/folder. A row follows its content. If its path now has another image, and its own is
// nowhere, the path moves to `was`. Returns whether a cell has changed.
bool follow_contents(const NamedRows& table, const std::vector<NamedRows::Row*>& rows,
                     const std::filesystem::path& root, const std::string& folder,
                     Contents& contents);

// In the column `content`: the row stays with its path.
inline constexpr const char* kAnyContent = "any";

// Those of these contents that several files below root/folder have.
std::set<std::string> copied_contents(const std::set<std::string>& some,
                                      const std::filesystem::path& root, const std::string& folder,
                                      Contents& contents);

// "folder/name", or only the name if the folder is ".".
std::string below_root(const std::string& folder, const std::string& name);

}  // namespace frag::workbench
