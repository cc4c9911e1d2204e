// SPDX-License-Identifier: Apache-2.0
//
// Statistics of the values and shapes in a set of masks, from which the survey infers the classes.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libfrag/labels/masks/mask_areas.h"
#include "libfrag/labels/masks/mask_page.h"

namespace frag {

struct MaskCensus {
  // The values of one mask page. 0 and transparent are background; other values are "paints".
  struct Page {
    std::size_t values = 0, paints = 0;
    std::optional<MaskColour> only{};  // its value, if it has just one
    bool counts_up = false;            // its paints are 1, 2, 3 and so on
    bool is_slice = false;
  };
  // Counts of the connected regions of one mask value that is not background.
  struct Regions {
    std::uint64_t count = 0, pixels = 0;
    // The number of regions that touch another painted value, and that touch the background.
    std::uint64_t at_paint = 0, at_ground = 0;
  };
  // Statistics of shapes, from those masks that were added `with_shapes`.
  struct Shapes {
    MaskAreas areas;
    std::map<MaskColour, std::uint64_t> inner;  // pixels equal to their upper and left neighbours
    // The painted values of each page, summed; and how many of them form a single region.
    std::uint64_t paints = 0, connected = 0;
    // The changes of value along rows; and how many of them lie between two painted values.
    std::uint64_t borders = 0, between_paints = 0;
    std::map<MaskColour, Regions> regions;
  };

  MaskAreas areas;    // pixels by value; for a palette, by index
  MaskAreas colours;  // pixels by value; for a palette, by colour
  std::vector<Page> pages;
  Shapes shapes;
  std::set<std::pair<MaskColour, MaskColour>> palette;  // the entries that are used: index, colour
  bool has_spare_entries = false;                       // some palette has unused entries
  std::vector<std::string> channels;                    // names, if masks have a channel per class
  double overlap = 0;   // largest share of paint in several channels
  std::string problem;  // the error of the first unreadable mask

  bool has_fourth_channel = false;  // set before add() to read opacity as a fourth class

  // Counts all pages of `mask`, and their regions if `with_shapes`. Bad files only set `problem`.
  void add(const std::filesystem::path& mask, MaskedPage source, bool with_shapes);
};

}  // namespace frag
