// SPDX-License-Identifier: Apache-2.0
//
// Notes that the user must see at once, whichever program or package does the work.
#pragma once

#include <string>

namespace frag {

// Prints "note: TEXT" as a line on standard error, in place of a progress bar. Any thread.
void print_note(const std::string& text);

}  // namespace frag
