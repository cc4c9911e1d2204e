// SPDX-License-Identifier: Apache-2.0
//
// A source as a file without metadata, for frag cut --strip, anonymous datasets, and all copies
// that go to a grid. Thread-safe.
#pragma once

#include <memory>
#include <string>

#include "libfrag/base/temporary_folder.h"
#include "libfrag/dataset/source_pixels.h"

namespace frag {

struct FileToStore {
  std::string bytes;
  std::string extension;
  // For a slide or a large file: the temporary folder that holds it instead of `bytes`. Else null.
  std::shared_ptr<const TemporaryFolder> folder{};

  std::filesystem::path path() const;  // of the file in `folder`, which must not be null
};

// Returns a file without metadata that has only the page, level, box and channels that `row` uses,
// and changes `row` to describe it. Scale and contrast are still applied on reading, with the same
// result. JPEG and JPEG 2000 data is copied if possible, since lossless coding would take ten times
// the space. `original` has the bytes of `file`. Errors as ImageFile::read(); Errc::interrupted.
FileToStore strip_source(const ImageFile& file, const FilePart& original, const Recipe& recipe,
                         Source& row, std::int64_t whole_bytes = SourcePixels::kWholeBytes);

}  // namespace frag
