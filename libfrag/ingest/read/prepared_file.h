// SPDX-License-Identifier: Apache-2.0
//
// The file that is read and stored for an entry: its own, or a temporary OME-TIFF that is converted
// from a vendor format or joined from one file per channel. Immutable; thread-safe.
#pragma once

#include <filesystem>
#include <memory>

#include "libfrag/base/temporary_folder.h"
#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/labels/labels.h"

namespace frag {

struct PreparedFile {
  std::filesystem::path path;
  std::shared_ptr<const TemporaryFolder> folder{};  // owns a temporary `path`; otherwise null
  bool from_colours = false;  // the file of some channel was RGB, and was reduced to grey
};

// Whether the entry must be converted or joined from channels. Reads at most a file's first bytes.
bool needs_preparing(const LabelledFile& entry);

// Returns the entry's own file, or a temporary one that is converted or joined from its channels.
// Errc::bad_input if that fails or the channels do not fit together; Errc::io; Errc::interrupted.
PreparedFile prepare_file(const LabelledFile& entry, const Recipe& recipe, Decoder decoder);

}  // namespace frag
