// SPDX-License-Identifier: Apache-2.0
//
// Paths of the files that earlier versions wrote.
#pragma once

#include <filesystem>
#include <string>

#include "tests/support/source_file.h"
#include "tests/support/support.h"

namespace frag::test {

inline std::filesystem::path fixture(const std::string& name,
                                     const std::string& version = "0.1.0") {
  return std::filesystem::path(source_file("tests/compatibility")) / version / name;
}

// A copy in `dir`, for code that writes to the folder that it reads.
inline std::filesystem::path fixture_copy(const TempDir& dir, const std::string& name) {
  std::filesystem::copy(fixture(name), dir / name, std::filesystem::copy_options::recursive);
  return dir / name;
}

}  // namespace frag::test
