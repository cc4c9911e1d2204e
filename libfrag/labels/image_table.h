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

// The table of images as text for people: the titles, then a row for each source and for each image
// that is not used. cells_of_table() builds it from the `scan` of `images` under `recipe`.
using ImageCells = std::vector<std::vector<std::string>>;
ImageCells cells_of_table(const SourceScan& scan, const std::filesystem::path& images,
                          const Recipe& recipe);

// A table with a row for each image in `images`, and empty label columns. Errors as walk_folder().
ImageCells blank_table(const std::filesystem::path& images);

// Returns `cells` as CSV. It has a byte-order mark unless it is ASCII, so that Excel reads UTF-8.
std::string csv_of_table(const ImageCells& cells);

// Adds the keys of a recipe that the table in `file` implies, and that `keys` lack: the kind of its
// labels, and kKeysInTable. Errors as parse_label_table(); Errc::bad_input unless it has labels of
// exactly one kind.
void add_keys_of_table(const std::filesystem::path& file, std::vector<KeyText>& keys);

// A note on recipe keys that the table of images states but `recipe` overrides; "" if none.
std::string note_on_other_keys(const SourceScan& scan, const Recipe& recipe);

// All rows of a table of images, whether they are used or not. Errors as parse_label_table().
std::vector<LabelRow> rows_of_table(const std::filesystem::path& images, const std::string& table);

// Whether `file` is a table of images, as its column kNotUsed shows. False if it cannot be read.
bool is_table_of_images(const std::filesystem::path& file);

// The answer "write a table of images" that ends every question about files, with a file name that
// is still free. With `follows_others`, it begins with "none of these".
Notice::Answer answer_by_table(bool follows_others = true);

}  // namespace frag
