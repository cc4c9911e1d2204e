// SPDX-License-Identifier: Apache-2.0
//
// Recognises withdrawn images by the marks in a dataset.json, and deletes the earlier versions that
// hold them. docs/reference/dataset-format.md defines the marks.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/dataset/versions.h"

namespace frag {

// The mark of a stored file's SHA-256, or of a source's digest of pixels.
std::string withdrawal_mark(const std::string& digest);

// Both marks that would withdraw the source, separated by a space.
std::string marks_of(const Source& source);

// True if the source's file or pixels are marked.
bool is_withdrawn(const Source& source, const Marks& withdrawn);
bool holds_withdrawn(const Catalog& catalog, const Marks& withdrawn);
// The same for the table in a folder; also true if that is missing or damaged.
bool may_hold_withdrawn(const std::filesystem::path& folder, const Marks& withdrawn);

// Deletes the kept versions and kept splits of `dataset` that hold images which its newest version
// has withdrawn. Errc::io.
void delete_withdrawn_versions(const std::filesystem::path& dataset);

}  // namespace frag
