// SPDX-License-Identifier: Apache-2.0
//
// Files as one zip archive, for people to download. Thread-safe.
#pragma once

#include <filesystem>
#include <span>

#include "libfrag/export/archive/tar.h"

namespace frag {

// Each file is a member under its path from `root`, or else under the last part of its path. Errors
// as read_file(), and those of `sink`.
void write_zip(std::span<const std::filesystem::path> files, const ByteSink& sink,
               const std::filesystem::path& root = {});

}  // namespace frag
