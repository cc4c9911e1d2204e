// SPDX-License-Identifier: Apache-2.0
//
// The CSV of labels: each row gives the class of one source, which is a file, a page of a file, or
// a box of either.
//
//   path,class,group,split,page,x,y,w,h,mpp
//   2024/slide-07.png,gel,patient-3,train,,,,,,0.25
//
// path and class are required; columns may come in any order and case, and other columns are
// ignored. Paths are relative to the image folder, with / or \ as separator. Pages count from 0. A
// box is in pixels of the upright page; its four columns must all be present and filled, or all be
// empty. mpp is micrometres per pixel. Pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/geometry/box.h"

namespace frag {

struct LabelRow {
  std::string path;  // relative, without "." and empty parts
  std::string class_name;
  std::string group;                 // empty: not given
  std::string split;                 // empty: not given
  std::optional<std::int64_t> page;  // nullopt: every page of the file
  std::optional<Box> box;            // nullopt: the whole page
  double micrometres_per_pixel = 0;  // 0: not given
  std::int64_t line = 0;             // line number in the table
};

// The rows of `csv`, sorted by path, page and box. If the rows of a file give one group, its rows
// without a group get that one too. Classes and groups are in normal form (base/unicode.h). `files`
// are those in the image folder, sorted: a path that equals one of them in normal form gets its
// spelling. Errc::bad_input with `name` and the line for:
//
// - everything that read_csv() refuses, a missing column, an empty class or path, a path outside
// the folder, an invalid split, and a number that is invalid or out of range;
//
// - the same path, page and box in two rows, a file listed both as a whole and by pages, and a file
// with several groups and a row without one; the message names both lines.
std::vector<LabelRow> parse_label_table(std::string_view csv, const std::string& name,
                                        std::span<const std::string> files = {});

}  // namespace frag
