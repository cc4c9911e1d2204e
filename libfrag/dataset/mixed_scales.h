// SPDX-License-Identifier: Apache-2.0
//
// Whether the sources of a dataset show their specimens at one scale. Pure functions; thread-safe.
#pragma once

#include <optional>
#include <string>

#include "frag/notice.h"
#include "libfrag/dataset/catalog.h"

namespace frag {

// Formats a pixel size with three significant digits, as in "0.25 micrometres per pixel".
std::string scale_text(double micrometres_per_pixel);

// True if two pixel sizes differ by more than 2 %, the allowance for rounding. False if one is 0.
bool scales_disagree(double first, double second);

struct MixedScales {
  std::string finest;  // name of a source with the smallest pixels
  Notice notice;       // gives the range, two classes that scale alone tells apart, and a remedy
};

// Describes the sources' known pixel sizes if they differ by more than 10 %; otherwise nullopt.
std::optional<MixedScales> find_mixed_scales(const Catalog& catalog);

// The notice "the sources differ in pixel size: ..." if they do by more than 10 %; otherwise empty.
Notice note_on_scales(const Catalog& catalog);

}  // namespace frag
