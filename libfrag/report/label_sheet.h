// SPDX-License-Identifier: Apache-2.0
//
// Draws a contact sheet of images with their labels, and the share of each class. Thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/dataset/folder.h"

namespace frag {

struct LabelSheet {
  Image picture;
  std::string shares;  // as in "pore 12.0 %, matrix 88.0 % of the area"
};

// Draws up to 12 of `sources` (at least one) with their labels, and the class shares of them all.
LabelSheet draw_label_sheet(const DatasetFolder& folder, const std::vector<std::uint32_t>& sources);

}  // namespace frag
