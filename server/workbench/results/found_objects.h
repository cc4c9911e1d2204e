// SPDX-License-Identifier: Apache-2.0
//
// What the page shows of the maps and objects that a prediction has written.
#pragma once

#include <string>

#include "libfrag/image/geometry/box.h"
#include "libfrag/image/image.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

inline constexpr const char* kObjectTable = "objects.csv";  // in the folder of a result

// Parses a cell of objects.csv: NaN if it is empty, and 1e308 for "inf", which JSON cannot hold.
double value_of_object(const std::string& cell);

// Returns the measured `columns` of a result's objects.csv and, for each of its `images`, the
// values in `column` from object 1 on: null for none, and 1e308 for infinity. An empty `column`
// gives no images. HttpError 404 without such a table or column.
Json column_of_objects(const Project& project, int result, const std::string& column);

// Tints `thumbnail`, which shows `box` of `image`, by the result's map of classes, or draws the
// outlines of its objects. Does nothing if the result has kept no map.
void overlay_map(const Project& project, int result, const std::string& image, const Box& box,
                 Image& thumbnail);

}  // namespace frag::workbench
