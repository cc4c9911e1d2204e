// SPDX-License-Identifier: Apache-2.0
//
// Links the images of a shared project to the folders that the operator offers (--offer). These
// folders often lie on network shares, which come and go.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "server/workbench/project/project.h"

namespace frag::workbench {

// Makes a link to each file of `outside`, in a folder of the same name among the project's images.
// Returns that `folder`, and how many files were `added`, refused as `withdrawn`, or `passed` over.
Json link_folder(Project& project, const std::filesystem::path& outside);

// Whether `folder` cannot be listed or is empty, like a mount point whose share is not mounted.
bool is_away(const std::filesystem::path& folder);

// Returns a message for each offered folder that is_away() while images still link to it.
std::vector<std::string> notes_on_away_folders(const Project& project);
// Throws HttpError 409 if images link to a folder that is away, so that no task misses images.
void require_all_folders(const Project& project);

}  // namespace frag::workbench
