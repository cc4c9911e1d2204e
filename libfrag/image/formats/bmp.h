// SPDX-License-Identifier: Apache-2.0
//
// Reads BMP files of 1, 2, 4, 8, 16, 24 and 32 bits, plain or with run lengths. Private to
// libfrag/image. Thread-safe.
#pragma once

#include <string_view>

#include "libfrag/image/formats/format.h"

namespace frag {

bool is_bmp(std::string_view start, std::string_view name);

// Errors as Format::open. An edge has at most 2^20 pixels, and a file with run lengths at most
// 2^16 pixels per byte. Decoders before 3 refuse the format.
Format::Opened open_bmp(const Format& format, HeldFile file);

}  // namespace frag
