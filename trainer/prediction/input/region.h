// SPDX-License-Identifier: Apache-2.0
//
// The region of an image that a prediction is limited to: a box, or the outlines in a file.
// Thread-safe.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "libfrag/dataset/recipe/cell_grid.h"
#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

// Whether files with this ending have outlines, and not pixels.
bool names_outlines(const std::string& pattern);

// The file that a pattern names for an image. At its start, {dir} is the folder of the image's
// `file`, if it has one. Elsewhere it is that in its name.
std::filesystem::path sidecar_of(const std::string& pattern, const std::string& image,
                                 const std::filesystem::path& file);
Placement placement_on_page(const Picture& picture, const Footprint& place);

class RegionRule {
 public:
  // "X,Y,WIDTH,HEIGHT", a file, or a pattern for each image's file; empty: whole images.
  // Errc::usage, or Errc::not_found for one file that does not exist.
  explicit RegionRule(std::string text);

  // Empty for a box.
  std::filesystem::path file_for(const PictureOrigin& origin) const;
  bool limits(const PictureOrigin& origin) const {
    return !text_.empty() || !origin.region.empty();
  }
  // Gives the image its region. Errc::bad_input if that cannot be read, or has none of its pixels.
  void apply(const PictureOrigin& origin, Picture& picture) const;

 private:
  const std::string text_;
  std::optional<Box> box_;
};

// Keeps the tiles whose centre lies in the image's region. Errc::bad_input if there is none.
void keep_tiles_in_region(Picture& picture);

}  // namespace frag::trainer
