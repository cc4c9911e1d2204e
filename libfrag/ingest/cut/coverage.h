// SPDX-License-Identifier: Apache-2.0
//
// How much of a source its fragments cover: shares for plans, and maps for heat maps.
//
// Pure functions of the geometry and the labels; thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "libfrag/image/geometry/tiling.h"

namespace frag {

// Share, in [0, 1], of a source's width x height pixels that at least one tile covers. Estimated on
// an evenly spaced lattice of at most 160 pixels per edge. Errors as Tiling's.
double covered_share(std::int64_t width, std::int64_t height, std::span<const Angle> angles,
                     const TilingSpec& spec);

// Number of fragments that cover the centre of each cell, with the source divided into columns x
// rows equal cells.
struct CoverageMap {
  std::int64_t columns = 0;
  std::int64_t rows = 0;
  std::vector<std::uint32_t> counts;  // rows * columns, row by row

  std::uint32_t at(std::int64_t column, std::int64_t row) const {
    return counts[static_cast<std::size_t>(row * columns + column)];
  }
  std::uint32_t most() const;
  // Share, in [0, 1], of the cells that at least one fragment covers.
  double share() const;
};

// Coverage by a source's kept fragments at all angles. columns, rows in [1, 4096].
CoverageMap map_coverage(const Catalog& catalog, std::uint32_t source, std::int64_t columns,
                         std::int64_t rows);

}  // namespace frag
