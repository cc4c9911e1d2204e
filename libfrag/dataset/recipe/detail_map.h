// SPDX-License-Identifier: Apache-2.0
//
// How much detail a source has in each place, at low resolution: the basis for leaving out
// background.
//
// A cell stores the count, the sum and the sum of squares of its pixels' grey levels (8 bits: luma
// as in to_gray(); else the brightest channel, and of 16 bits its high byte).
//
// A tile is described by the cells under its lattice
// (libfrag/dataset/recipe/cell_grid.h), each counted once per lattice point on it. Integer
// arithmetic throughout. A DetailMap is immutable and thread-safe; a builder belongs to one thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "libfrag/dataset/recipe/cell_grid.h"
#include "libfrag/image/image.h"

namespace frag {

struct DetailCell {
  std::uint64_t squares = 0;
  std::uint32_t sum = 0;
  std::uint32_t pixels = 0;

  bool operator==(const DetailCell&) const = default;
};

class DetailMap {
 public:
  // `unscanned` has a bit per cell, or none. Such cells are neither bright nor dark, have no detail
  // and do not move the threshold.
  DetailMap(CellGrid grid, std::vector<DetailCell> cells, std::vector<bool> unscanned = {});

  const CellGrid& grid() const { return grid_; }
  const DetailCell& at(std::int64_t column, std::int64_t row) const {
    return cells_[static_cast<std::size_t>(row * grid_.columns() + column)];
  }
  const std::vector<DetailCell>& cells() const { return cells_; }
  bool is_unscanned(std::size_t cell) const { return !unscanned_.empty() && unscanned_[cell]; }

  // Otsu's threshold over the cells' means ("A threshold selection method from gray-level
  // histograms", 1979): the level from 0 to 254 that divides the means into two classes with the
  // largest variance between them, the lowest on a tie. A cell is bright if floor(sum / pixels) is
  // above it. Nullopt if all means are one level; then no cell is bright or dark.
  std::optional<std::uint32_t> threshold() const { return threshold_; }

 private:
  CellGrid grid_;
  std::vector<DetailCell> cells_;
  std::vector<bool> unscanned_;
  std::optional<std::uint32_t> threshold_;
};

// Builds the map of a source from bands of rows, top to bottom; the bands' heights do not change
// the result.
class DetailMapBuilder {
 public:
  // The raster of `grid` must be the image that fragments are cut from. unscanned.h says what
  // `seeks_unscanned` finds.
  explicit DetailMapBuilder(CellGrid grid, bool seeks_unscanned = false);

  // Adds the rows [top, top + band.height()) of the image, as wide as the raster. Errc::internal if
  // rows are missing or repeated.
  void add_rows(std::int64_t top, const Image& band);
  // Call after the last row.
  DetailMap finish();
  bool found_unscanned() const { return found_unscanned_; }

 private:
  const std::uint8_t* gray_row(const Image& band, std::int64_t y);
  void add_row(const std::uint8_t* gray);
  void close_cells();

  CellGrid grid_;
  std::vector<std::uint32_t> sums_;  // per pixel column, over the rows of the open cells
  std::vector<std::uint32_t> squares_;
  std::vector<std::uint8_t> line_;  // one row as grey levels
  std::vector<DetailCell> cells_;   // of the finished cell rows
  std::int64_t next_row_ = 0;
  std::int64_t open_rows_ = 0;  // pixel rows in the open cells
  bool seeks_unscanned_;
  bool found_unscanned_ = false;
};

// Totals over the lattice of a tile.
struct TileDetail {
  std::uint64_t pixels = 0;
  std::uint64_t sum = 0;
  std::uint64_t squares = 0;
  std::int64_t bright = 0;  // lattice points on cells above the threshold
  std::int64_t dark = 0;    // lattice points on other scanned cells; both are 0 without a threshold
};
TileDetail detail_of_tile(const DetailMap& map, const Angle& angle, const TileFrame& frame);

// Which cells, relative to the threshold, are background.
enum class Background { bright, dark };

const char* name_of(Background background);
// Errc::usage lists the names.
Background parse_background(std::string_view name);

// The least detail of a fragment that is kept. Default: no limits.
struct DetailRule {
  std::int64_t min_detail = 0;  // standard deviation in 1/256 grey level, in [0, 32768]
  // share of lattice points on foreground, in millionths, in [0, 1000000]
  std::int64_t min_foreground = 0;
  Background background = Background::bright;

  // Only then can black areas be mistaken for the specimen.
  bool seeks_dark_foreground() const {
    return min_foreground > 0 && background == Background::bright;
  }
  bool operator==(const DetailRule&) const = default;
};

// True if variance * 65536 >= min_detail^2 and foreground points * 1000000 >= min_foreground * 256.
bool is_kept(const TileDetail& tile, const DetailRule& rule);

}  // namespace frag
