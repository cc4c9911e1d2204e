// SPDX-License-Identifier: Apache-2.0
//
// Reads files through libvips. libfrag decides which loader is used (by its allow-list), the kind
// of pixels, and the use of memory. Private to libfrag/image.
//
// libvips uses one thread per operation, because callers already run in parallel, and no cache of
// operations. Each read uses its own opened image, so that one file can be read by many threads.
// For tiled files and whole slides, opened images are kept for later reads, at most one per
// concurrent read. Each holds the decoded pixels of two to three rows of tiles: 90 MB for an RGB
// image that is 40,000 pixels wide, in tiles of 256.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "libfrag/base/file.h"
#include "libfrag/image/formats/paged_file.h"

namespace frag {

// Opens a file in memory with the format's loader. `format` must outlive the result.
// Errc::bad_input if the header cannot be read.
Format::Opened open_vips(const Format& format, HeldFile file);

// The same for a file on disk, without loading it into memory; also Errc::io.
Format::Opened open_vips_part(const Format& format, const FilePart& part);

// True if OpenSlide recognises the file as a whole slide.
bool is_openslide_file(const std::filesystem::path& path);

// The identifier of the file with the full resolution, if this one belongs to a whole slide in
// DICOM; otherwise empty.
std::string dicom_identifier(const std::filesystem::path& path);

// Opens a whole slide through OpenSlide. Returns nullptr if OpenSlide does not recognise the file.
Format::Opened open_slide(const Format& format, const std::filesystem::path& path);

}  // namespace frag
