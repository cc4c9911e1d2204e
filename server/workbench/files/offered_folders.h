// SPDX-License-Identifier: Apache-2.0
//
// The operator's folders to which the images of a shared project link. They often lie on network
// shares, which come and go.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "server/workbench/project/project.h"

namespace frag::workbench {

// Links each file of a folder outside the project from a folder of its name among the images.
// Returns that `folder`, and how many files were `added`, `withdrawn` before, or `passed` over.
Json link_folder(Project& project, const std::filesystem::path& outside);

// Whether this process cannot list the folder, or finds it empty, as a mount point without its
// share is.
bool is_away(const std::filesystem::path& folder);

// A sentence for each folder that is away while images still link to it.
std::vector<std::string> notes_on_away_folders(const Project& project);
// HttpError 409 with the first of those, so that no task works on a part of the images.
void require_all_folders(const Project& project);

}  // namespace frag::workbench
