// SPDX-License-Identifier: Apache-2.0
//
// Sandboxes a process with Landlock, so that it can open only its own files. That limits the harm
// of a crafted image, if a decoder has a flaw, and of any path that leads elsewhere.
#pragma once

#include <filesystem>
#include <vector>

#include "libfrag/base/facilities.h"

namespace frag {

// The files and whole folders that a confined process may use. Missing ones are ignored.
struct AllowedPlaces {
  std::vector<std::filesystem::path> writable{}, readable{};
  std::vector<std::filesystem::path> programs{};  // may be read and run
};

// Restricts this thread, and the threads and processes that it starts later, to `places`. Returns
// false if the kernel cannot do that. In either case, it sets no_new_privs.
bool confine(const AllowedPlaces& places);

// The folders of the libraries that this process has loaded.
std::vector<std::filesystem::path> folders_of_libraries();

// Drops root to the user `nobody`, and confines the caller to `folder` (writable), its libraries
// and some system files. It can then run no program. False if the kernel cannot confine. Errc::io.
bool confine_to(const std::filesystem::path& folder);

}  // namespace frag
