// SPDX-License-Identifier: Apache-2.0
//
// The outlines of one image, also from a file that has those of many. Thread-safe.
#pragma once

#include "libfrag/labels/labels.h"
#include "libfrag/labels/outlines/regions.h"

namespace frag {

// Reads the image's outlines from `entry.labels`. A file that many images share is parsed once and
// cached. Errc::bad_input as read_annotations(), and if the file does not identify this image.
Annotations outlines_of_image(const LabelledFile& entry);

}  // namespace frag
