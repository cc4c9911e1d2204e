// SPDX-License-Identifier: Apache-2.0
//
// Unpacks a zip or tar archive that may come from a stranger. Thread-safe.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace frag {

struct UnpackLimits {
  std::uint64_t members = 2'000'000;
  // All files together may have `bytes`, and `ratio` times the size of the archive.
  std::uint64_t bytes = std::uint64_t{1} << 30;
  std::uint64_t ratio = 100;
};

// Writes the regular files into the empty `folder`, and returns the names of the symbolic links and
// devices, which it does not create. Errc::bad_input if the archive is damaged or encrypted,
// exceeds a limit or 90 % of the free space, has a name twice, or has a path that leads outside;
// Errc::io; Errc::interrupted.
std::vector<std::string> unpack_archive(const std::filesystem::path& file,
                                        const std::filesystem::path& folder,
                                        const UnpackLimits& limits = {});

}  // namespace frag
