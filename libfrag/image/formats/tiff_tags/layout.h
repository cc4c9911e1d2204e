// SPDX-License-Identifier: Apache-2.0
//
// Arranges the directories of a TIFF file: which are images, which are channels of one image,
// and which only accompany it. Follows OME-XML, ImageJ, QPTIFF and the type of each directory.
// Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/image/formats/tiff_tags/tags.h"

namespace frag {

struct TiffImage {
  // One directory per channel, or a single one with all samples.
  std::vector<std::uint32_t> directories;
  double micrometres_per_pixel = 0;  // 0: the layout does not know
};

// A directory that is not an image of its own.
struct TiffCompanion {
  std::uint32_t directory = 0;
  std::string what;  // "mask", "reduced copy", "label", "overview", ...
  // It may show the paper label of a slide, and so a patient's name.
  bool may_show_label = false;
};

struct TiffLayout {
  std::uint32_t directories = 0;  // arranged
  std::vector<TiffImage> images;
  std::vector<std::string> channels;  // names of the channels that have their own directories
  std::vector<TiffCompanion> companions;
};

// Arranges at most the first `most` directories of a file. Errc::bad_input for a stack whose
// first image alone has a directory, because the others cannot be read. Without
// `display_copies`, the copy that a camera adds for the screen is a companion.
TiffLayout arrange_directories(TiffTags tags, std::uint32_t most, bool display_copies = true);

}  // namespace frag
