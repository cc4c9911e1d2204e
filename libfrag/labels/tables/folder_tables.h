// SPDX-License-Identifier: Apache-2.0
//
// Labels with several tables: one in each folder, as train/metadata.jsonl and test/metadata.jsonl,
// or one for each split, as train.csv and test.csv.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "libfrag/labels/tables/label_table.h"

namespace frag {

inline constexpr const char* kInEachFolder = "*/";

using FolderTableReader =
    std::function<LabelTable(const std::string& folder, const std::string& file)>;

// Whether `pattern` is "*/NAME", or several names of tables that are joined by "|".
bool names_several_tables(const std::string& pattern);

// The split of a table's rows, by a word of its file name or else by its folder; "" if none.
std::string split_of_table(const std::filesystem::path& file);

// Reads the tables that `pattern`, "*/NAME" or "a.csv|b.csv", names among `files`, and joins them.
// Errc::not_found if none exists; Errc::bad_input if two list one image, or their columns differ.
LabelTable join_folder_tables(const std::string& pattern, const std::vector<std::string>& files,
                              const FolderTableReader& read);

// Returns "*/NAME" if NAME is the only table in a training folder among `files`; else "".
std::string pattern_of_split_tables(const std::vector<std::string>& files);

}  // namespace frag
