// SPDX-License-Identifier: Apache-2.0
//
// Reads BMP files of 1, 2, 4, 8, 16, 24 and 32 bits, plain or with run lengths. Private to
// libfrag/image. Thread-safe.
#pragma once

#include <string_view>

#include "libfrag/image/formats/format.h"

namespace frag {

bool is_bmp(std::string_view start, std::string_view name);

// Opens a BMP file. Errc::bad_input if it is damaged, if an edge exceeds 2^20 pixels, if run
// lengths give more than 2^16 pixels per byte, or if the decoder's version is below 3.
Format::Opened open_bmp(const Format& format, HeldFile file);

}  // namespace frag
