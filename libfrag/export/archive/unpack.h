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
  // The unpacked files may total `bytes` plus `ratio` times the size of the archive.
  std::uint64_t bytes = std::uint64_t{1} << 30;
  std::uint64_t ratio = 100;
};

struct Unpacked {
  std::vector<std::string> passed;  // names of the skipped symbolic links and devices
  // If names were not UTF-8: the code page in which they were read, and one example in UTF-8.
  std::string code_page{}, recoded_name{};
};

// Writes the regular files into the empty `folder`. Errc::bad_input if the archive is damaged, cut
// short or encrypted, exceeds a limit or 90 % of the free space, has a name twice, or has a path
// that leads outside; Errc::io; Errc::interrupted.
Unpacked unpack_archive(const std::filesystem::path& file, const std::filesystem::path& folder,
                        const UnpackLimits& limits = {});

}  // namespace frag
