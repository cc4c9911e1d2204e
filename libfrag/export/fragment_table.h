// SPDX-License-Identifier: Apache-2.0
//
// Fragments as CSV rows: their properties and their position in the source, for people and other
// tools.
//
// Positions are in pixels of the source as its fragments see it (upright, x to the right, y
// downwards, pixel (i, j) covering [i, i+1) x [j, j+1)), from the tiling's own integers, rounded to
// 1/10000 pixel. RFC 4180 with "\n". Pure functions; thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/dataset/catalog.h"

namespace frag {

// A position in the source in 1/10000 pixel.
struct SourcePoint {
  std::int64_t x = 0;
  std::int64_t y = 0;

  bool operator==(const SourcePoint&) const = default;
};

// Units of place_of() per pixel.
inline constexpr std::int64_t kPositionUnit = 10000;

// A tile's centre, and its corners as seen in the fragment: top left, top right, bottom right,
// bottom left.
struct TilePlace {
  SourcePoint centre;
  std::array<SourcePoint, 4> corners;
};
TilePlace place_of(const Catalog& catalog, const FragmentAddress& address);
// The position of a frame on a source of width x height pixels.
TilePlace place_of(std::int64_t width, std::int64_t height, const Angle& angle,
                   const TileFrame& frame);

// 12345678 -> "1234.5678"
std::string format_position(std::int64_t ten_thousandths);

// The columns of every table: id, split, class number, label (the class's name), source (its name),
// angle in degrees, row and column of the grid, x and y of the centre, w and h of the tile.
std::string fragment_columns();
std::string fragment_cells(const Catalog& catalog, FragmentId id);

// Columns of the four corners, x0,y0 to x3,y3.
std::string corner_columns();
std::string corner_cells(const Catalog& catalog, FragmentId id);

// Removes the next record from `text` and returns it. Errc::bad_input if a quoted field is not
// closed.
std::vector<std::string> take_csv_record(std::string_view& text);

}  // namespace frag
