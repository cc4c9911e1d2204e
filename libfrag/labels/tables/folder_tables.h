// SPDX-License-Identifier: Apache-2.0
//
// Labels with a table in each folder, as in train/metadata.jsonl and test/metadata.jsonl.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "libfrag/labels/tables/label_table.h"

namespace frag {

inline constexpr const char* kInEachFolder = "*/";

using FolderTableReader =
    std::function<LabelTable(const std::string& folder, const std::string& file)>;

// One table of all `files` that `pattern`, "*/NAME", means. A folder that is named like a split
// gives it to its rows. Errc::not_found without such a file; Errc::bad_input if one lies below
// another, or if their further columns differ.
LabelTable join_folder_tables(const std::string& pattern, const std::vector<std::string>& files,
                              const FolderTableReader& read);

// The pattern, if the folder of the training split has exactly one table; else empty.
std::string pattern_of_split_tables(const std::vector<std::string>& files);

}  // namespace frag
