// SPDX-License-Identifier: Apache-2.0
//
// Writes image files that have pixels and nothing else: no texts, profiles, thumbnails or labels.
// Thread-safe.
#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "libfrag/image/formats/format.h"
#include "libfrag/image/image.h"

namespace frag {

// Strips the metadata from a JPEG file or a JPEG 2000 codestream, and returns only what a decoder
// needs. Of any other input, little or nothing remains.
std::string bare_stream(std::string_view stream);

// Returns a JPEG file without its metadata, except for the EXIF orientation. Errc::bad_input if its
// header cannot be read.
std::string bare_jpeg(std::string_view file);

// Copies the JPEG or JPEG 2000 tiles of a TIFF file or slide into a new file, without decoding.
// `images` index the directories with the size of `level`; several become the channels of one
// image. Returns the new path, `stem` plus an extension; empty if the pixels are stored otherwise.
// A reader may depend on dropped tags, so compare the pixels. Errc::bad_input; Errc::io.
std::filesystem::path copy_tiles(const FilePart& from, const PageLevel& level,
                                 std::span<const std::size_t> images, std::filesystem::path stem);

// Gives `rows` rows from `top` of a plane: the grey or RGB image if there is one, else a channel.
using ReadRows = std::function<Image(std::size_t plane, std::int64_t top, std::int64_t rows)>;
// Writes a lossless tiled TIFF. Without `in_bands`, it reads each plane whole. Errc::io;
// Errc::interrupted.
void write_tiles(const std::filesystem::path& path, std::int64_t height, std::size_t planes,
                 bool in_bands, const ReadRows& read);

}  // namespace frag
