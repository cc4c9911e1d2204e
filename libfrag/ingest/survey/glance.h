// SPDX-License-Identifier: Apache-2.0
//
// What a short look at an image tells: enough to know a mask or a thumbnail. Thread-safe.
#pragma once

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace frag {

struct Glance {
  std::int64_t width = 0, height = 0;  // 0 if the file cannot be read
  bool is_seen = false;                // false also if it is very large
  bool is_drawn = false;               // it has areas of one level each, unlike a photograph
  bool is_flat = false;                // two levels cover most of it, as in a mask with soft edges
  bool is_painted = false;      // its strong colours lie in flat areas, over a photograph or not
  bool is_figure = false;       // much of it is pure white, as in a plot
  bool has_few_levels = false;  // no more than a mask, although they may form no areas
  // A small copy with mean 0 and length 1; empty if the image is blank or very large.
  std::vector<double> sketch{};
  bool has_areas = false;  // its few levels lie in areas or lines, unlike the noise of a camera

  std::int64_t edge() const { return std::max(width, height); }
};

Glance glance_at(const std::filesystem::path& file);

// False if the file is so large for its pixels that it must be a photograph. It decodes nothing.
bool may_be_drawn(const std::filesystem::path& file);

// Whether `others` may come from the same camera as `images`: they have their size or, if that
// varies, their extension. Both are names in `folder`, and not empty. It decodes nothing.
bool have_one_format(const std::filesystem::path& folder, const std::vector<std::string>& images,
                     const std::vector<std::string>& others);

// Whether the image changes more across the borders in the mask than it does elsewhere.
bool follows_borders(const std::filesystem::path& image, const std::filesystem::path& mask);

// The correlation of two sketches, from -1 to 1; 0 if one is missing.
double likeness(const Glance& one, const Glance& other);

}  // namespace frag
