// SPDX-License-Identifier: Apache-2.0
//
// Recognises by their names the files that are channels of one field. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "libfrag/dataset/tables.h"

namespace frag {

// A note with a fitting --group if such files have one class but different groups; else "".
std::string note_on_channel_files(const SourceTable& sources);

// The marks, in order, by which files among `names` differ from `image` as its channels do, with
// its own. Empty if there are no such files.
std::vector<std::string> marks_of_channels(const std::string& image,
                                           const std::vector<std::string>& names);

}  // namespace frag
