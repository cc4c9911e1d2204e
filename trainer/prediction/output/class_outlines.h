// SPDX-License-Identifier: Apache-2.0
//
// Joins neighbouring cells of a grid that have the same class. Pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace frag::trainer {

// The corner at the upper left of a cell; the last column and row have one more.
struct GridCorner {
  std::size_t column = 0, row = 0;
  bool operator==(const GridCorner&) const = default;
};

// Cells of one class that touch at their edges. The first ring encloses them, the others their
// holes; the first is counter-clockwise as in RFC 7946 if rows count upwards, the others are not.
struct ClassRegion {
  std::uint32_t class_number = 0;
  std::vector<std::size_t> cells;  // ascending
  std::vector<std::vector<GridCorner>> rings;
};

// `classes` has the cells of a grid, row by row; nullopt for cells without a class. In the order of
// their first cells.
std::vector<ClassRegion> join_cells(const std::vector<std::optional<std::uint32_t>>& classes,
                                    std::size_t columns);

}  // namespace frag::trainer
