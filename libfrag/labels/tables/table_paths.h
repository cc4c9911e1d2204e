// SPDX-License-Identifier: Apache-2.0
//
// Finds the images that a table names loosely: without extension, without folder, in another letter
// case, or by their paths from another folder or on another machine. Pure functions.
#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/labels/tables/label_row.h"

namespace frag {

// "a/b" for "a/b.png" and "a/b.ome.tif".
std::string without_image_extension(const std::string& path);

// Label Studio puts eight hexadecimal digits before the name of an uploaded file, and writes other
// paths as URLs. This undoes both.
std::string as_before_upload(std::string path);

// Sets path and foreign_path of `row`. The path never leads out of the image folder, and is equal
// for two spellings; it is empty if the cell names no file.
void set_path(LabelRow& row, const std::string& cell);

// What a path without an extension means if it fits files that differ only in theirs. A class
// belongs to one image, but a group to all that show the specimen; each then gets a copy of the
// row.
enum class Namesakes { unclear, all };

// Gives each row whose path is not in `files` (sorted) the one image that it can mean, among those
// that no row names exactly. `table` is the table's own path from the image folder. Returns a note
// on this, or "". A row whose path can mean several images is set aside. Errc::bad_input with
// `name` and the line if paths in different folders mean the same one.
std::string complete_paths(std::vector<LabelRow>& rows, const std::string& name,
                           const std::string& table, std::span<const std::string> files,
                           const std::function<bool(const std::string&)>& is_image,
                           Namesakes namesakes = Namesakes::unclear);

// A name without its extension, gaps, letter case and leading zeros: "ab20.x1." for
// "A_b-20x_01.png". That of joined cells is the sum of theirs.
std::string spelling_of(const std::string& name);
// Images by the spelling of each end of their paths. Their names must outlive it.
using SpelledImages = std::map<std::string, std::vector<std::string_view>>;
void add_spellings(const std::string& image, SpelledImages& all);

// As complete_paths(), for paths that several columns spell together.
std::string find_spelled_paths(std::vector<LabelRow>& rows, const std::string& name,
                               std::span<const std::string> files,
                               const std::function<bool(const std::string&)>& is_image);

}  // namespace frag
