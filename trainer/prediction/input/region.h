// SPDX-License-Identifier: Apache-2.0
//
// Limits a prediction to a region of each image: a box, outlines or a mask. Thread-safe.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "libfrag/dataset/recipe/cell_grid.h"
#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

// Whether the extension of `pattern` is that of a file of outlines, such as .geojson or .roi.
bool names_outlines(const std::string& pattern);

// Returns the file that `pattern` names for an image. A leading {dir} is the folder of the image's
// `file`, if it has one; any other {dir} is the folder in its name.
std::filesystem::path sidecar_of(const std::string& pattern, const std::string& image,
                                 const std::filesystem::path& file);
Placement placement_on_page(const Picture& picture, const Footprint& place);

class RegionRule {
 public:
  // `text` is "X,Y,WIDTH,HEIGHT", a file, or a pattern for each image's file; empty: whole images.
  // Errc::usage if it is malformed; Errc::not_found for a single file that does not exist.
  explicit RegionRule(std::string text);

  // Returns the file with that image's region; empty if the region is a box, or there is none.
  std::filesystem::path file_for(const PictureOrigin& origin) const;
  bool limits(const PictureOrigin& origin) const {
    return !text_.empty() || !origin.region.empty();
  }
  // Sets `picture.region`, if any. Errc::bad_input if it cannot be read, or misses the image.
  void apply(const PictureOrigin& origin, Picture& picture) const;

 private:
  const std::string text_;
  std::optional<Box> box_;
};

// Keeps the tiles whose centre lies in the image's region. Errc::bad_input if there is none.
void keep_tiles_in_region(Picture& picture);

}  // namespace frag::trainer
