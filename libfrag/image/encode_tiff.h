// SPDX-License-Identifier: Apache-2.0
//
// Makes a TIFF file of samples in memory, so that an array is read as any file is. Any thread.
#pragma once

#include <string>

#include "frag/render.h"

namespace frag {

// Not compressed. One channel is grey, three are RGB, and any other number are the unnamed channels
// of an OME-TIFF. Errc::bad_input unless there are 1 to 16 channels of 8 or 16 bits, at most
// kMaxPixels pixels, and as many bytes as that shape has. A pixel size of 0 is not stated.
std::string encode_tiff(const Pixels& pixels, double micrometres_per_pixel = 0);

}  // namespace frag
