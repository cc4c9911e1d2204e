// SPDX-License-Identifier: Apache-2.0
//
// Opens mask files. Opening a stack reads the directories of all its pages, so a loop over these
// pages can keep it open with OpenMaskStacks. Thread-safe.
#pragma once

#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>

#include "libfrag/image/formats/read.h"
#include "libfrag/labels/masks/stored_mask.h"

namespace frag {

struct OpenMask {
  std::unique_ptr<StoredMask> stored;  // null if the file is read as `image`
  std::optional<ImageFile> image;
  std::mutex reading;  // guards `stored`, which only one thread may read at a time

  std::uint32_t pages() const { return image ? image->pages() : stored->pages; }
};

// Opens a mask, or reuses an open stack. With `as_indices`, a palette gives indices, not colours.
// Errors as StoredMask::open() and ImageFile::from_path().
std::shared_ptr<OpenMask> open_mask_file(const std::filesystem::path& path, Decoder decoder,
                                         bool as_indices);

// While such an object exists, open_mask_file() caches recent stacks, unless their files change.
class OpenMaskStacks {
 public:
  OpenMaskStacks();
  ~OpenMaskStacks();
  OpenMaskStacks(const OpenMaskStacks&) = delete;
  OpenMaskStacks& operator=(const OpenMaskStacks&) = delete;
};

}  // namespace frag
