// SPDX-License-Identifier: Apache-2.0
//
// Expands tables with a row per patient or specimen, whose name is a part of its images' paths. A
// name fits whole words in any letter case: P-1 fits a/p_1/x.png and P-1_left.png, but not
// P-12.png. A mere number fits only the first number of a path. Pure functions.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "libfrag/labels/tables/label_row.h"

namespace frag {

// Replaces each row whose path names a specimen by a row for each of its `images`. With
// `gives_groups`, the specimen is the group of rows without one. Returns a note on this, or "" if
// no image fits. Errc::bad_input with `name` and the line if an image fits two rows, or a later
// number of the paths fits more rows than the first.
std::string expand_specimens(std::vector<LabelRow>& rows, const std::string& name,
                             std::span<const std::string> images, bool gives_groups);

}  // namespace frag
