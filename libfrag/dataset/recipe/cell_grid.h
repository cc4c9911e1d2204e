// SPDX-License-Identifier: Apache-2.0
//
// Low-resolution rasters over a source, and the cells that a rotated tile looks at. Integer
// arithmetic, so that every machine looks at the same cells.
//
// A tile looks at a lattice of 16 x 16 points that is rotated with it. Point (i, j) lies at
//     ((i + 1/2) width / 16, (j + 1/2) height / 16)
// from the tile's top left in the turned frame, which libfrag/image/geometry/tiling.h maps to the
// image. The raster pixel that contains the point determines the cell. A property that holds for n
// of the 256 points counts as holding for n/256 of the tile, whatever its angle. Immutable after
// construction; thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "libfrag/image/geometry/box.h"
#include "libfrag/image/geometry/tiling.h"

namespace frag {

// Lattice points along an edge of a tile, and in total.
inline constexpr std::int64_t kLattice = 16;
inline constexpr std::int64_t kLatticePoints = kLattice * kLattice;

// Cell numbers, row by row, for the lattice points, row by row.
using TileCells = std::array<std::uint32_t, kLatticePoints>;

// The part of the original that the image shows: a recipe may crop and scale.
struct Placement {
  std::int64_t width = 0;  // of the image, in its own pixels
  std::int64_t height = 0;
  Box region;  // the part shown, in pixels of the original
  std::int64_t original_width = 0;
  std::int64_t original_height = 0;

  // The original, neither cropped nor scaled.
  static Placement whole(std::int64_t width, std::int64_t height);
};

class CellGrid {
 public:
  // Cells of `cell` x `cell` pixels of a raster that shows the whole original at its own
  // resolution: cell (i, j) covers [i cell, (i+1) cell) x [j cell, (j+1) cell) of the raster,
  // clipped at its end. Requires edges in [1, kMaxEdge], `cell` in [1, kMaxCell], the region inside
  // the original and at most kMaxCells cells; otherwise Errc::bad_input.
  CellGrid(const Placement& placement, std::int64_t raster_width, std::int64_t raster_height,
           std::int64_t cell);

  // A grid with cells as fine as the lattice of tiles of `tile` pixels: tile / 16 pixels of the
  // image, at least one raster pixel, doubled until there are at most kMaxCells cells.
  static CellGrid for_tile(const Placement& placement, std::int64_t raster_width,
                           std::int64_t raster_height, std::int64_t tile);

  static constexpr std::int64_t kMaxCell = 512;
  // A 40,000 x 30,000 slide with tiles of 256 pixels has 4.7 million cells.
  static constexpr std::int64_t kMaxCells = std::int64_t{1} << 24;

  std::int64_t raster_width() const { return raster_width_; }
  std::int64_t raster_height() const { return raster_height_; }
  std::int64_t cell() const { return cell_; }
  std::int64_t columns() const { return columns_; }
  std::int64_t rows() const { return rows_; }
  std::int64_t cells() const { return columns_ * rows_; }

  const Placement& placement() const { return placement_; }
  // The column and row of the raster that have the centre of a pixel of the image.
  std::int64_t raster_column(std::int64_t x) const;
  std::int64_t raster_row(std::int64_t y) const;
  // The same for all columns and rows of the source.
  std::vector<std::int64_t> raster_columns() const;
  std::vector<std::int64_t> raster_rows() const;

  // The cells under the lattice of a tile, which must lie in the rotated image.
  void cells_of_tile(const Angle& angle, const TileFrame& frame, TileCells& cells) const;

 private:
  Placement placement_;
  std::int64_t raster_width_;
  std::int64_t raster_height_;
  std::int64_t cell_;
  std::int64_t columns_;
  std::int64_t rows_;
  std::vector<std::uint32_t> column_of_;  // the cell column for each pixel column of the image
  // the first cell of the cell row for each pixel row of the image
  std::vector<std::uint32_t> first_of_;
};

}  // namespace frag
