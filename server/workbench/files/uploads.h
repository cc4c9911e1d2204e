// SPDX-License-Identifier: Apache-2.0
//
// Files that were dropped on the page. Each drop to classify has a folder in the work folder. The
// members of a shared project also add to its images.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "libfrag/http/message.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr const char* kPartialUploads = "partial";
inline constexpr std::uint64_t kUploadChunk = std::uint64_t{8} << 20;

// Of one file.
std::uint64_t most_upload_bytes(const Project& project);

// Returns the number of a new, empty folder, above `used`.
int begin_upload(Project& project, int used);

// Below the work folder. HttpError 404 if there is no such upload.
std::filesystem::path upload_folder(const Project& project, int number);

// Takes the body for the file that the query names below `folder`, and returns how many of its
// bytes are stored. The file appears whole or not at all. If the query has `size`, `digest` and
// `offset`, the body is a chunk, and a file with that digest that exists counts as stored.
//
// HttpError 400 as below(), 409 if another file has that name, 410 if it was withdrawn, 411 without
// a length, 413 beyond the limit, 507 if the disk is too full.
std::uint64_t receive_file(Project& project, const std::filesystem::path& folder,
                           const http::Request& request);

}  // namespace frag::workbench
