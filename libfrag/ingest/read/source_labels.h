// SPDX-License-Identifier: Apache-2.0
//
// Reads the mask or the annotations of a source, and aligns them with its pixels. Thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/dataset/source_table.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/labels/labels.h"
#include "libfrag/labels/masks/label_map.h"
#include "libfrag/labels/outlines/regions.h"

namespace frag {

struct SourceLabels {
  LabelMap map;
  std::vector<std::string> classes;  // the name of each class number in `map` and `mask`
  std::vector<std::string> notes;
  std::optional<LabelImage> mask;  // the class number of each pixel; only if `with_mask` was set
  ObjectMap objects{};             // filled if `with_mask` was set and the recipe has objects
};

// Reads the mask or annotations of the source `row`; the recipe must use one of them. Pixels
// outside `entry.region` get no label. Errc::bad_input if missing, damaged or of another size.
SourceLabels read_source_labels(const LabelledFile& entry, const ImageFile& file,
                                const Recipe& recipe, const Source& row, bool with_mask);

// Rasterises `outlines` for the source `row`. If the recipe has objects, `covered` (may be null)
// gets the whole shape of each object that others partly hide; see draw_objects().
SourceLabels draw_source_labels(Annotations outlines, const LabelledFile& entry,
                                const ImageFile& file, const Recipe& recipe, const Source& row,
                                bool with_mask, std::vector<ObjectMap>* covered = nullptr);

// Errc::bad_input if the labels of `row` are missing, unreadable or of wrong size. Reads no pixels.
void require_labels(const LabelledFile& entry, const ImageFile& file, const Recipe& recipe,
                    const Source& row);

}  // namespace frag
