// SPDX-License-Identifier: Apache-2.0
//
// Recognises by their names the files that are channels of one field. Pure functions.
#pragma once

#include <string>

#include "libfrag/dataset/tables.h"

namespace frag {

// A note with a fitting --group if such files have one class but different groups; else "".
std::string note_on_channel_files(const SourceTable& sources);

}  // namespace frag
