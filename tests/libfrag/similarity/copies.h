// SPDX-License-Identifier: Apache-2.0
//
// Changed copies of images, for tests and the benchmark of the audit.
#pragma once

#include <cstdint>
#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "libfrag/image/image.h"

namespace frag::test {

struct CopyKind {
  const char* name;
  // Changes a grey image of 8 bits; `seed` varies the noise, the rotation and the cropped edges.
  Image (*make)(const Image& image, std::uint64_t seed);
};
std::span<const CopyKind> copy_kinds();

// Every `step`-th image of a folder whose name contains `part`, in grey.
std::vector<Image> read_images(const std::filesystem::path& folder, std::size_t step = 1,
                               const std::string& part = "");

}  // namespace frag::test
