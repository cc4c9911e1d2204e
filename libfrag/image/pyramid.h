// SPDX-License-Identifier: Apache-2.0
//
// Writes images for viewers of whole slides, such as QuPath and OMERO.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>

#include "libfrag/image/geometry/box.h"
#include "libfrag/image/image.h"

namespace frag {

// Returns a part of an 8-bit RGB image.
using ReadPart = std::function<Image(const Box& part)>;

// Writes an image of width x height pixels as a pyramidal OME-TIFF with JPEG tiles, which holds
// only some rows in memory. A scale of 0 means unknown. Replaces `path` atomically. Throws what
// `read` throws, and Errc::io.
void write_ome_tiff(const std::filesystem::path& path, const std::string& name, std::int64_t width,
                    std::int64_t height, double micrometres_per_pixel, const ReadPart& read);

}  // namespace frag
