// SPDX-License-Identifier: Apache-2.0
//
// Detects whether an image file, or the labels given to it by other files, changed since it was
// examined.
//
// Pure except for reading file metadata; thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "libfrag/labels/labels.h"

namespace frag {

struct FileState {
  std::uint64_t bytes = 0;
  std::int64_t changed = 0;  // modification time, nanoseconds since 1970
  std::string labels;        // digest of the labels and of the state of the files that contain them

  bool operator==(const FileState&) const = default;
};

// `entries` all belong to one image file. Errc::io if it does not exist.
FileState state_of(std::span<const LabelledFile> entries, const LabelRule& rule);

// Those that its labels depend on, besides `entry.labels`. Some may be missing.
std::vector<std::filesystem::path> further_label_files(const LabelledFile& entry);

}  // namespace frag
