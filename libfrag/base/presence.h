// SPDX-License-Identifier: Apache-2.0
//
// Distinguishes a missing file from an unreachable one, which no check may treat as missing.
#pragma once

#include <filesystem>
#include <vector>

namespace frag {

// The entries of a folder; none if it does not exist. Errc::io if it cannot be listed.
std::vector<std::filesystem::path> entries_of(const std::filesystem::path& folder);

// Returns the mount point of the file system on which `path` lies, or would lie. If the mount point
// has changed since a file was written, the file may still exist on an unmounted disk or share.
std::filesystem::path mount_point_of(const std::filesystem::path& path);

}  // namespace frag
