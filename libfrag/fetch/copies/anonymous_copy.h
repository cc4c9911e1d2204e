// SPDX-License-Identifier: Apache-2.0
//
// Writes an anonymised copy of a dataset for other people's machines: only the sources that their
// work needs, with numbers instead of the names of files and groups, and without metadata.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "frag/cut.h"
#include "libfrag/dataset/folder.h"

namespace frag {

struct CopiedSource {
  std::uint32_t source = 0;
  std::string split = {};  // in the copy; empty: the source's own split
  std::string group = {};  // in the copy; empty: the source's own group
};

// If set, the copy has this tiling at 0 degrees instead of the dataset's. For one-class sources.
using CopiedFragments = std::optional<TilingSpec>;

struct CopyOptions {
  // The classes of the masks, in their order in the copy. Empty: the masks are not copied.
  std::vector<std::string> mask_classes = {};
  // Change this only for a copy that stays on this machine: `copy` keeps the files' metadata, and
  // `in_place` also refers to the files that the dataset uses in place instead of storing them.
  Storage storage = Storage::strip;
};

// Returns `rule` without its paths, file patterns and expression, since these may name people.
LabelRule without_paths(LabelRule rule);

// Replaces `folder` with an anonymised dataset of `sources`, in that order. Equal arguments give an
// equal id. Errors as DatasetFolder::read_source(); Errc::io; Errc::interrupted.
void write_anonymous_copy(const DatasetFolder& dataset, const std::vector<CopiedSource>& sources,
                          const CopiedFragments& fragments, const std::filesystem::path& folder,
                          const CopyOptions& options = {});

}  // namespace frag
