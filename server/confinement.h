// SPDX-License-Identifier: Apache-2.0
//
// Lets the kernel keep a process among its own files. That limits the harm of a crafted image, if a
// decoder has a flaw, and of any path that leads elsewhere.
#pragma once

#include <filesystem>
#include <vector>

#include "libfrag/base/facilities.h"

namespace frag {

// Files, and folders with all that is in them. Those that do not exist are passed over.
struct AllowedPlaces {
  std::vector<std::filesystem::path> writable{}, readable{};
  std::vector<std::filesystem::path> programs{};  // may be read and run
};

// From now on, this thread and the threads and processes that it starts can open only these places.
// Returns false, and changes nothing, if the kernel cannot do that.
bool confine(const AllowedPlaces& places);

// The folders of the libraries that this process has loaded.
std::vector<std::filesystem::path> folders_of_libraries();

// Makes root the user `nobody`. Then confines it to its libraries, some files of the system, and
// `folder`; it can run no program. Returns as confine(). Errc::io.
bool confine_to(const std::filesystem::path& folder);

}  // namespace frag
