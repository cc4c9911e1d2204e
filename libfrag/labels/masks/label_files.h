// SPDX-License-Identifier: Apache-2.0
//
// Writes a LabelImage with a palette, or numbered objects, for ImageJ, QuPath and napari. All
// functions replace `path` atomically, and throw Errc::io.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/image/draw.h"
#include "libfrag/image/objects/object_map.h"

namespace frag {

// How a class is written.
struct PaletteEntry {
  std::uint8_t number = 0;
  Colour colour{};
};

// It holds all pixels in memory.
void write_label_png(const std::filesystem::path& path, const LabelImage& labels,
                     const std::vector<PaletteEntry>& classes);

// A pyramidal OME-TIFF without loss. A scale of 0 means unknown.
void write_label_tiff(const std::filesystem::path& path, const LabelImage& labels,
                      const std::vector<PaletteEntry>& classes, const std::string& name,
                      double micrometres_per_pixel);

// The numbers of the objects as a plain TIFF, with 32 bits if 16 are too few.
void write_numbered_tiff(const std::filesystem::path& path, const ObjectMap& objects,
                         double micrometres_per_pixel);

}  // namespace frag
