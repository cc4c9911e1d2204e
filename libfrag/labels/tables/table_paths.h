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

// Sets `row.path` to the normalised `cell`: never outside the image folder, and empty if the cell
// names no file. Keeps an absolute path or one with ".." in `row.foreign_path`.
void set_path(LabelRow& row, const std::string& cell);

// What to do if a path without an extension fits several files: set the row aside as `unclear`,
// since a class belongs to one image, or copy it for `all`, since a group covers the specimen.
enum class Namesakes { unclear, all };

// Completes each path that is not in `files` (sorted) to the one image that it can mean, among
// those that no row names exactly, or sets its row aside if there are several. `table` is the
// table's path from the image folder. Returns a note, or "". Errc::bad_input with `name` and the
// line if paths in different folders mean one image.
std::string complete_paths(std::vector<LabelRow>& rows, const std::string& name,
                           const std::string& table, std::span<const std::string> files,
                           const std::function<bool(const std::string&)>& is_image,
                           Namesakes namesakes = Namesakes::unclear);

// A key for comparing names, without extension, separators, case and leading zeros: "ab20.x1." for
// "A_b-20x_01.png". The key of joined cells is the concatenation of their keys.
std::string spelling_of(const std::string& name);
// Images, keyed by spelling_of() for every tail of their paths. The names must outlive the map.
using SpelledImages = std::map<std::string, std::vector<std::string_view>>;
void add_spellings(const std::string& image, SpelledImages& all);

// Replaces each path joined from several columns by the image with its spelling. Returns a note.
std::string find_spelled_paths(std::vector<LabelRow>& rows, const std::string& name,
                               std::span<const std::string> files,
                               const std::function<bool(const std::string&)>& is_image);

}  // namespace frag
