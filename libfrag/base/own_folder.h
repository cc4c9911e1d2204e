// SPDX-License-Identifier: Apache-2.0
//
// Whether a command may write into a folder that the user has named.
#pragma once

#include <filesystem>
#include <string>

namespace frag {

// Whether `folder` is a file, or a non-empty folder without the file `mark`, which a command writes
// first into its own folders. A partly written mark, left by a killed process, is ignored.
bool is_foreign_folder(const std::filesystem::path& folder, const std::string& mark);

}  // namespace frag
