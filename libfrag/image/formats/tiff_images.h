// SPDX-License-Identifier: Apache-2.0
//
// Presents the directories of a TIFF file as images (libfrag/image/formats/tiff_tags/layout.h).
// Private to libfrag/image. Thread-safe.
#pragma once

#include <memory>

#include "libfrag/image/formats/paged_file.h"
#include "libfrag/image/formats/tiff_tags/layout.h"

namespace frag {

// `directories` has one page per directory, or one for a pyramid. Returns it unchanged if each of
// its pages is an image.
std::shared_ptr<const PagedFile> arrange_images(std::shared_ptr<const PagedFile> directories,
                                                TiffTags tags, Decoder decoder);

}  // namespace frag
