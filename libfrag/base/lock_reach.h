// SPDX-License-Identifier: Apache-2.0
//
// Finds out whether a file lock holds between all machines that share a disk. Thread-safe.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

namespace frag {

// Why a lock in `folder`, a canonical path, may hold on one machine only; empty if it holds on all,
// or if the disk is local. `mounts` is the text of /proc/self/mounts.
std::string doubt_about_locks(const std::filesystem::path& folder, std::string_view mounts,
                              bool has_file = true);

// Logs a warning, once per process, if the lock of `folder` may hold on this machine only.
// `has_file` is false if there is no lock file, so that only the folder itself is locked.
void tell_reach_of_lock(const std::filesystem::path& folder, bool has_file);

}  // namespace frag
