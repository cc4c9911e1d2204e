// SPDX-License-Identifier: Apache-2.0
//
// The file that is read and stored for an entry: its own, or a temporary OME-TIFF that is converted
// from a vendor format or joined from one file per channel.
//
// Immutable; thread-safe. The last copy removes the temporary file.
#pragma once

#include <filesystem>
#include <memory>

#include "libfrag/base/temporary_folder.h"
#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/labels/labels.h"

namespace frag {

struct PreparedFile {
  std::filesystem::path path;
  std::shared_ptr<const TemporaryFolder> folder{};  // null if `path` is the entry's own
  bool from_colours = false;                        // a channel's file was in colour
};

// True if prepare_file() makes a new file. Reads at most the first bytes.
bool needs_preparing(const LabelledFile& entry);

// Errc::bad_input with the reason if the file cannot be converted, or if its channels do not fit
// together; Errc::io; Errc::interrupted.
PreparedFile prepare_file(const LabelledFile& entry, const Recipe& recipe, Decoder decoder);

}  // namespace frag
