// SPDX-License-Identifier: Apache-2.0
//
// Files that the user adds to a dataset's folder and that hold for one version of it: the signature
// and croissant.json. They must leave the folder with that version, but are never lost.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace frag {

// NAME.splits next to the dataset's folder. It has a folder for each earlier version, by id.
std::filesystem::path earlier_versions_of(const std::filesystem::path& dataset);

// Copies those of the files `names` that the dataset has into the folder of its present version.
// Returns a note for each, to print once it has left the dataset's folder. Errc::io.
std::vector<std::string> keep_made_for_version(const std::filesystem::path& dataset,
                                               const std::vector<std::string>& names);

}  // namespace frag
