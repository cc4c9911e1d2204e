// SPDX-License-Identifier: Apache-2.0
//
// Writes files as one zip archive, for downloads. Thread-safe.
#pragma once

#include <filesystem>
#include <span>

#include "libfrag/export/archive/tar.h"

namespace frag {

// With a fixed date for all members, the same files give the same archive.
enum class ZipDates { of_files, fixed };

// Streams a zip archive of `files` to `sink`. Members are named by their path relative to `root`,
// or by their file name if `root` is empty. Errors as read_file(), and those of `sink`.
void write_zip(std::span<const std::filesystem::path> files, const ByteSink& sink, ZipDates dates,
               const std::filesystem::path& root = {});

}  // namespace frag
