// SPDX-License-Identifier: Apache-2.0
//
// Limits the harm that a crafted image can do to the machine, if a decoder has a flaw.
#pragma once

#include <filesystem>

namespace frag {

// Makes root the user `nobody`. Then lets this thread, and those that it starts, open only their
// libraries, some files of the system, and what is in `folder`, and run no program. Returns false
// if the kernel cannot do the latter, which needs Landlock of Linux 5.19. Errc::io.
bool confine_to(const std::filesystem::path& folder);

}  // namespace frag
