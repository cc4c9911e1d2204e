// SPDX-License-Identifier: Apache-2.0
//
// Which outlines of an image are objects, as the program that saved them means it.
// docs/reference/objects.md has the rules. Thread-safe.
#pragma once

#include "libfrag/labels/labels.h"
#include "libfrag/labels/outlines/regions.h"

namespace frag {

// Gives unclassified areas the class "object", since people who outline objects seldom name them;
// but not if some object has a class. Frames around the labelled part stay unclassified.
Annotations with_unnamed_objects(Annotations annotations);

enum class OutlinesFor {
  learning,    // QuPath's detections if they are most outlines, else as with_unnamed_objects()
  measuring,   // like learning, but all unclassified areas are objects, and frames are dropped
  detections,  // only QuPath's detections, even if none; all annotations are their background
};

// Reads the outlines of `entry`, and selects its objects for `use`. Errors as outlines_of_image().
Annotations objects_of_image(const LabelledFile& entry, OutlinesFor use);

}  // namespace frag
