// SPDX-License-Identifier: Apache-2.0
//
// Deletes and replaces whole folders, also on NFS, SMB and FUSE. Those keep a deleted file under a
// hidden name while a program has it open, and cannot exchange two folders in one step.
#pragma once

#include <filesystem>
#include <string>
#include <system_error>

namespace frag {

// Whether `name` is one that NFS, SMB or FUSE gives to a deleted file until that file is closed.
bool is_deleted_file(const std::string& name);

// Deletes a file, or a folder with its contents; a missing one is no error. A folder that open
// files keep alive gets a hidden name, and is deleted later with a sibling folder. Errc::io.
void remove_tree(const std::filesystem::path& path);
void remove_tree(const std::filesystem::path& path, std::error_code& failure);

// Swaps two folders, atomically if the file system can. Hold the lock of `fresh`. Errc::io.
void exchange_folders(const std::filesystem::path& fresh, const std::filesystem::path& target);
// Recovers from a crash in a non-atomic exchange_folders(), which can leave `target` under another
// name. Does nothing if another process holds the lock of `fresh`. Errc::io.
void finish_exchange(const std::filesystem::path& fresh, const std::filesystem::path& target);

}  // namespace frag
