// SPDX-License-Identifier: Apache-2.0
//
// Encodes an array of pixels as a TIFF file in memory, so that it is read like a file. Any thread.
#pragma once

#include <string>

#include "frag/render.h"

namespace frag {

// Returns the bytes of an uncompressed TIFF: grey for one channel, RGB for three, else an OME-TIFF
// with unnamed channels. A pixel size of 0 is left out. Errc::bad_input unless there are 1 to 16
// channels of 8 or 16 bits, at most kMaxPixels pixels, and as many bytes as that shape needs.
std::string encode_tiff(const Pixels& pixels, double micrometres_per_pixel = 0);

}  // namespace frag
