// SPDX-License-Identifier: Apache-2.0
//
// Finds the bar with text that a microscope draws below its image. Pure function.
#pragma once

#include <cstdint>

#include "libfrag/image/image.h"

namespace frag {

// The height in pixels of the text bar at the image's bottom, or 0. A bar starts with a flat row
// below noisy ones, is mostly flat, has letters, and takes at most a quarter of the height. JPEG
// leaves no row flat, so it hides a bar.
std::int64_t rows_of_data_bar(const Image& image);

}  // namespace frag
