// SPDX-License-Identifier: Apache-2.0
//
// Opens the files of masks. To open a stack is to read the directories of all its pages, so a loop
// over these pages keeps it open. Thread-safe.
#pragma once

#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>

#include "libfrag/image/formats/read.h"
#include "libfrag/labels/masks/stored_mask.h"

namespace frag {

struct OpenMask {
  std::unique_ptr<StoredMask> stored;  // if it is null, the file is read as `image`
  std::optional<ImageFile> image;
  std::mutex reading;  // guards `stored`, which only one thread may read at a time

  std::uint32_t pages() const { return image ? image->pages() : stored->pages; }
};

// `as_indices` as in StoredMask::open(). Errors as there, and as ImageFile::from_path().
std::shared_ptr<OpenMask> open_mask_file(const std::filesystem::path& path, Decoder decoder,
                                         bool as_indices);

// While one of these exists in the process, the stacks that were opened last stay open. A file that
// has changed is opened again.
class OpenMaskStacks {
 public:
  OpenMaskStacks();
  ~OpenMaskStacks();
  OpenMaskStacks(const OpenMaskStacks&) = delete;
  OpenMaskStacks& operator=(const OpenMaskStacks&) = delete;
};

}  // namespace frag
