// SPDX-License-Identifier: Apache-2.0
//
// YOLO's labels: a text file for each image, whose lines have the number of a class and the corners
// of a polygon, as shares of the image's edges. Another file names the classes. Thread-safe.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>

#include "libfrag/labels/outlines/outline_list.h"

namespace frag {

struct YoloClasses {
  std::map<std::int64_t, std::string> names{};  // by class number; empty if no file names them
  bool has_key_points = false;                  // the lines are poses, not polygons
  std::filesystem::path file{};
};

// Parses the class `names` of a YOLO data.yaml: a list or a mapping, inline or one per line.
YoloClasses parse_yolo_classes(std::string_view yaml);

// Finds the class names for the YOLO file `labels` in the nearest *.yaml or classes.txt, in its
// folder or the three above. Empty unless `labels` ends in .txt.
YoloClasses yolo_classes_of(const std::filesystem::path& labels);

bool starts_like_yolo(std::string_view text);
// YOLO's coordinates from 0 to 1 are scaled to this many pixels, and later to the image's size.
inline constexpr std::int64_t kYoloEdge = 1 << 14;
void read_yolo_outlines(std::string_view text, const YoloClasses& classes, OutlineList& list);

}  // namespace frag
