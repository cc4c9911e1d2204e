// SPDX-License-Identifier: Apache-2.0
//
// Reads the intensities ("levels") of an image as ImageJ measures them, on the pixel grid of a
// class map. No preprocessing for a network applies to them. An object belongs to one thread.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/image/formats/read.h"
#include "libfrag/image/level_block.h"

namespace frag {

// The stains whose optical densities follow the RGB channels of a brightfield image.
inline constexpr std::array kStainNames{"haematoxylin", "eosin", "dab"};

class FileLevels {
 public:
  struct Page {
    ImageFile file;
    std::uint32_t number = 0;
  };
  // The pyramid level and the box of the pages that the map covers, and the map's size in pixels.
  struct View {
    int level = 0;
    Box box;
    std::int64_t width = 0, height = 0;
  };

  // A single page gives all its channels, except a fully opaque alpha. Several pages give one
  // channel each; a colour page gives the maximum of red, green and blue. `names` are used if there
  // is one per channel and the image is not RGB. Errors as ImageFile::read_stored().
  FileLevels(std::vector<Page> pages, std::vector<std::string> names, const View& view);

  const std::vector<std::string>& names() const { return names_; }
  // The number of channels that the camera recorded. Any computed stain densities follow them.
  std::size_t recorded() const { return names_.size() - (white_ > 0 ? kStainNames.size() : 0); }
  int bits() const { return bits_; }
  // The width and height, in pixels of the map, of the boxes that read() handles best.
  Box part() const;

  // The intensities in `box`, in pixels of the map. A scaled pixel is the mean of its area.
  LevelBlock read(const Box& box);

 private:
  LevelBlock read_page(std::size_t i, int level, const Box& box);
  LevelBlock read_unscaled(const Box& box);
  std::vector<LevelBlock> some_rows();

  std::vector<Page> pages_;
  std::vector<std::string> names_;
  View view_;
  std::vector<std::vector<Image>> decoded_;  // by page, of formats that are decoded as a whole
  int bits_ = 8;
  bool drops_opacity_ = false;
  double white_ = 0;  // the intensity of white, for stain densities; 0: none are computed
};

}  // namespace frag
