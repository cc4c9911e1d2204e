// SPDX-License-Identifier: Apache-2.0
//
// What the channels of an image are called in tables and on the screen. Any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/image/formats/read.h"

namespace frag {

// The channel name for the pattern that selects a channel's file: "_GFP" gives "GFP", "DAPI\."
// gives "DAPI", and "_w1[0-9A-F-]{36}" gives "w1".
std::string name_of_mark(std::string name);

// The names of a page's channels, in the order in which they are picked: red, green and blue for
// RGB, else the file's names if all differ, else ch0, ch1 and so on. Errors as ImageFile::info().
std::vector<std::string> names_of_channels(const ImageFile& file, std::uint32_t page);

}  // namespace frag
