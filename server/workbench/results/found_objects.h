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

// The number in a cell of that table; NaN if it is empty. JSON can hold what it gives for "inf".
double value_of_object(const std::string& cell);

// The `columns` of its table of objects that are measurements. For each of its `images`, the values
// in that `column`, by the numbers of the objects from 1: null for none, and 1e308 for infinity.
// No column gives no images. HttpError 404 without such a table or column.
Json column_of_objects(const Project& project, int result, const std::string& column);

// Tints a thumbnail of that `box` of the page by the map of an image of a result, or draws the
// outlines of its objects. It stays as it is if the result has kept no map.
void overlay_map(const Project& project, int result, const std::string& image, const Box& box,
                 Image& thumbnail);

}  // namespace frag::workbench
