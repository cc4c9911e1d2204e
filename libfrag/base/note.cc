// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/note.h"

#include <unistd.h>

#include "libfrag/base/unicode.h"

namespace frag {

// Not through stderr, which programs keep free of terminal commands (libfrag/cli/safe_output.h).
void print_note(const std::string& text) {
  const char* clear = ::isatty(STDERR_FILENO) == 1 ? "\r\033[K" : "";
  const std::string line = clear + ("note: " + printable(text)) + "\n";
  [[maybe_unused]] const auto written = ::write(STDERR_FILENO, line.data(), line.size());
}

}  // namespace frag
