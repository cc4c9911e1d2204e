// SPDX-License-Identifier: Apache-2.0
//
// Tells what is not there from what cannot be seen, which no check may take for the same.
#pragma once

#include <filesystem>
#include <vector>

namespace frag {

// The entries of a folder; none if it does not exist. Errc::io if it cannot be listed.
std::vector<std::filesystem::path> entries_of(const std::filesystem::path& folder);

// Where the file system begins on which the path lies, or would lie. If that has changed since a
// file was written, the file may only be away with its disk or share.
std::filesystem::path mount_point_of(const std::filesystem::path& path);

}  // namespace frag
