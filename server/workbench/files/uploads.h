// SPDX-License-Identifier: Apache-2.0
//
// Receives the files that are dropped on the page. Each batch to classify gets a numbered folder in
// the work folder. The members of a shared project can also upload to its images.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "libfrag/http/message.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr const char* kPartialUploads = "partial";
inline constexpr std::uint64_t kUploadChunk = std::uint64_t{8} << 20;

// Returns the size limit of one uploaded file: 32 GiB in a shared project, else 2 GiB.
std::uint64_t most_upload_bytes(const Project& project);

// Creates an empty folder for an upload, and returns its number, which is above `used`.
int begin_upload(Project& project, int used);

// Returns an upload's folder, relative to the work folder. HttpError 404 if it does not exist.
std::filesystem::path upload_folder(const Project& project, int number);

// Stores the body as the file `name` of the query, below `folder`, and returns how many bytes of
// the file are stored. The file appears whole or not at all. With `size`, `digest` and `offset` in
// the query, the body is one chunk, and an existing file with that digest counts as stored.
//
// HttpError 400 as below(), 409 if another file has that name, 410 if it was withdrawn, 411 without
// a length, 413 beyond the limit, 507 if the disk is too full.
std::uint64_t receive_file(Project& project, const std::filesystem::path& folder,
                           const http::Request& request);

}  // namespace frag::workbench
