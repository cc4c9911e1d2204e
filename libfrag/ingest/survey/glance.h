// SPDX-License-Identifier: Apache-2.0
//
// Quick measurements of an image that tell masks, thumbnails and plots from photos. Thread-safe.
#pragma once

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace frag {

struct Glance {
  std::int64_t width = 0, height = 0;  // 0 if the file cannot be read
  bool is_seen = false;         // its pixels were read: false if it is unreadable or very large
  bool is_drawn = false;        // it has areas of one level each, unlike a photograph
  bool is_flat = false;         // two levels cover most of it, as in a mask with soft edges
  bool is_painted = false;      // its strong colours lie in flat areas, over a photograph or not
  bool is_figure = false;       // much of it is pure white, as in a plot
  bool has_few_levels = false;  // at most 16 grey levels, as in a mask
  // A 16x16 grey copy with mean 0 and norm 1; empty if the image is blank or very large.
  std::vector<double> sketch{};
  bool has_areas = false;  // it has few levels, and they form areas or lines, unlike camera noise

  std::int64_t edge() const { return std::max(width, height); }
};

Glance glance_at(const std::filesystem::path& file);

// Whether the file may be a mask: false if it compresses as badly as a photograph. Decodes nothing.
bool may_be_drawn(const std::filesystem::path& file);

// Whether some of `others` may come from the camera of `images`: by their size in pixels or, if
// that varies, their extension. Both are non-empty lists of names in `folder`. Decodes nothing.
bool have_one_format(const std::filesystem::path& folder, const std::vector<std::string>& images,
                     const std::vector<std::string>& others);

// Whether the image changes more across the borders in the mask than it does elsewhere.
bool follows_borders(const std::filesystem::path& image, const std::filesystem::path& mask);

// The correlation of two images' small copies, from -1 to 1; 0 if either has none.
double likeness(const Glance& one, const Glance& other);

}  // namespace frag
