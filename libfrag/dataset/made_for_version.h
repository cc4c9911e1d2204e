// SPDX-License-Identifier: Apache-2.0
//
// Files that the user adds to a dataset's folder and that hold for one version of it: the signature
// and croissant.json. They must leave the folder with that version, but are never lost.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace frag {

// The path NAME.splits next to the dataset's folder, with a folder for each earlier version, by id.
std::filesystem::path earlier_versions_of(const std::filesystem::path& dataset);

// Copies the dataset's files `names`, if present, to NAME.splits/ID, for its current version's id.
// Returns a message per file, to print once the file has left the dataset's folder. Errc::io.
std::vector<std::string> keep_made_for_version(const std::filesystem::path& dataset,
                                               const std::vector<std::string>& names);

}  // namespace frag
