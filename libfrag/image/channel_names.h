// SPDX-License-Identifier: Apache-2.0
//
// What the channels of an image are called in tables and on the screen. Any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/image/formats/read.h"

namespace frag {

// Joined files are named by their marks, without the signs of _GFP, DAPI\. or _w1[0-9A-F-]{36}.
std::string name_of_mark(std::string name);

// All channels of a page, in the order in which they are picked. They are ch0, ch1 and so on,
// unless each has a name of its own. Errors as ImageFile::info().
std::vector<std::string> names_of_channels(const ImageFile& file, std::uint32_t page);

}  // namespace frag
