// SPDX-License-Identifier: Apache-2.0
//
// Images that were dropped on the page. Each drop has a folder in the work folder.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "libfrag/http/message.h"
#include "server/workbench/project.h"

namespace frag::workbench {

inline constexpr std::uint64_t kMostUploadBytes = std::uint64_t{2} << 30;  // per file

// Returns the number of a new, empty folder, above `used`.
int begin_upload(Project& project, int used);

// Below the work folder. HttpError 404 if there is no such upload.
std::filesystem::path upload_folder(const Project& project, int number);

// Stores the body as the file `name`, whole or not at all. HttpError 400 as below(), 409 if the
// file exists, 411 without a length, 413 beyond the limit, 507 if the disk is too full.
void receive_file(const Project& project, int upload, const std::string& name,
                  const http::Request& request);

}  // namespace frag::workbench
