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

// The pixel value and the palette colour with which a class is written.
struct PaletteEntry {
  std::uint8_t number = 0;
  Colour colour{};
};

// Writes `labels` as a palette PNG, class i as classes[i]. Holds all pixels in memory.
void write_label_png(const std::filesystem::path& path, const LabelImage& labels,
                     const std::vector<PaletteEntry>& classes);

// Writes `labels` as a lossless pyramidal OME-TIFF with a palette. A pixel size of 0 means unknown.
void write_label_tiff(const std::filesystem::path& path, const LabelImage& labels,
                      const std::vector<PaletteEntry>& classes, const std::string& name,
                      double micrometres_per_pixel);

// Writes each pixel's object number as a plain TIFF of 16 bits, or of 32 if those are too few.
void write_numbered_tiff(const std::filesystem::path& path, const ObjectMap& objects,
                         double micrometres_per_pixel);

}  // namespace frag
