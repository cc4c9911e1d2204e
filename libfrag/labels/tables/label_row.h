// SPDX-License-Identifier: Apache-2.0
//
// A row of a table of labels (label_table.h). Plain data.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/image/geometry/box.h"

namespace frag {

struct LabelRow {
  std::string path;  // relative, without "." and empty parts
  std::string class_name;
  std::string group;                  // empty: not given
  std::string split;                  // empty: not given
  std::optional<std::int64_t> page;   // nullopt: every page of the file
  std::optional<Box> box;             // nullopt: the whole page
  double micrometres_per_pixel = 0;   // 0: not given
  std::int64_t line = 0;              // line number in the table
  bool says_no_group = false;         // the group's cell is not empty, but NA or similar
  std::vector<std::string> others{};  // cells of LabelTable::other_columns; empty: no value
  std::string foreign_path{};         // the path as written, if absolute or with ".."; else empty
  std::string problem{};              // why the row cannot be used; it has no class then

  // These columns exist only in the table of images. Paths are relative to the image folder.
  std::string labels{}, region{};       // files of labels (joined by "|") and of the valid region
  std::vector<std::string> channels{};  // a file per channel; empty if `path` has them all
  std::string not_used{};               // why the user leaves the image out; it has no class then

  void set_aside(std::string why) {
    problem = std::move(why);
    class_name.clear();
  }
};

}  // namespace frag
