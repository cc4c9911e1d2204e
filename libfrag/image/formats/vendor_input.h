// SPDX-License-Identifier: Apache-2.0
//
// Keeps Bio-Formats from misreading a file. Private to libfrag/image. Thread-safe.
#pragma once

#include <filesystem>
#include <vector>

namespace frag {

// The files next to a CZI, LIF or OIR file that Bio-Formats reads with it. None for other formats.
std::vector<std::filesystem::path> companions_of_vendor_file(const std::filesystem::path& file);

// The path to give Bio-Formats: `file` itself, or a file of the same name in `folder`, which is
// created if needed. A CZI file is linked there, away from unrelated files with similar names; an
// MRC file with unflagged signed bytes is copied and flagged. Errc::io.
std::filesystem::path input_for_converter(const std::filesystem::path& file,
                                          const std::filesystem::path& folder);

}  // namespace frag
