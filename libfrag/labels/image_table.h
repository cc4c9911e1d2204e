// SPDX-License-Identifier: Apache-2.0
//
// The table of images says what every file is (docs/reference/labels.md). In memory it is a
// SourceScan, whichever rule has filled it. As a file, a person can check it, correct it and give
// it back; tables/label_table.h reads that. Thread-safe.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "frag/notice.h"
#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/labels/labels.h"
#include "libfrag/labels/tables/label_row.h"

namespace frag {

// The titles, and then a row for each source and for each image that is not used. `scan` is that of
// `images` under `recipe`. Cells are as people should see them.
using ImageCells = std::vector<std::vector<std::string>>;
ImageCells cells_of_table(const SourceScan& scan, const std::filesystem::path& images,
                          const Recipe& recipe);

// With a row for each image in the folder, and empty columns for every kind of label. Errors as
// walk_folder().
ImageCells blank_table(const std::filesystem::path& images);

// As CSV that a spreadsheet opens without changing a name.
std::string csv_of_table(const ImageCells& cells);

// Adds the keys of a recipe that the table in `file` implies, and that `keys` lack: the kind of its
// labels, and kKeysInTable. Errors as parse_label_table(); Errc::bad_input unless it has labels of
// exactly one kind.
void add_keys_of_table(const std::filesystem::path& file, std::vector<KeyText>& keys);

// Names those of the table's keys that `recipe` does not follow; else empty.
std::string note_on_other_keys(const SourceScan& scan, const Recipe& recipe);

// All rows of a table of images, whether they are used or not. Errors as parse_label_table().
std::vector<LabelRow> rows_of_table(const std::filesystem::path& images, const std::string& table);

// Whether the file has the column kNotUsed. False if it cannot be read.
bool is_table_of_images(const std::filesystem::path& file);

// The last answer to every question about files. It names a table that does not exist yet.
Notice::Answer answer_by_table(bool follows_others = true);

}  // namespace frag
