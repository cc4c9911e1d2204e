// SPDX-License-Identifier: Apache-2.0
//
// Whether a command may write into a folder that the user has named.
#pragma once

#include <filesystem>
#include <string>

namespace frag {

// A command knows its own folder by the file `mark`, which it writes first. True if the folder has
// files, but not that one. What a kill has left of the mark does not count.
bool is_foreign_folder(const std::filesystem::path& folder, const std::string& mark);

}  // namespace frag
