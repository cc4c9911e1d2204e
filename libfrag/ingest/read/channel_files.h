// SPDX-License-Identifier: Apache-2.0
//
// Finds the files that are the channels of one field of view, by the recipe's `channel_files`: one
// mark per channel, such as "_w1". The paths of a field differ only in their marks. Thread-safe.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/labels/labels.h"

namespace frag {

struct ChannelField {
  std::vector<std::string> files;  // at least one; without a problem, one per mark, in that order
  std::string problem;             // why the files cannot be joined; empty if they can
};

struct ChannelFields {
  std::vector<ChannelField> fields;
  std::vector<std::string> unmarked;
  std::vector<std::string> thumbnails;  // "thumb" files with the mark and field of another file
};

inline constexpr const char* kUnmarked = "its path has none of the marks of the channels";
inline constexpr const char* kOfChannel = "it is the thumbnail of a channel";

// Sorts `names` into fields by `marks`, one valid regular expression per channel. A match does not
// count if it begins or ends within a number, so "_w1" is not found in "_w10".
ChannelFields find_channel_fields(const std::vector<std::string>& names,
                                  const std::vector<std::string>& marks);

// Lists the labelled files in `images` by the recipe, as scan_sources(). With `channel_files`, the
// files of each field become one entry, with the name and labels of its first labelled file. Errors
// as scan_sources(); also Errc::bad_input if no field is complete.
SourceScan scan_for_recipe(const std::filesystem::path& images, const Recipe& recipe,
                           bool other_columns = false,
                           const std::vector<std::string>& not_groups = {});

}  // namespace frag
