// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/output/class_outlines.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

namespace frag::trainer {
namespace {

using Classes = std::vector<std::optional<std::uint32_t>>;

// A edge of a cell, from corner to corner around it: right, down, left, up.
enum Edge { top, right, bottom, left };
constexpr std::array kEdges{top, right, bottom, left};
constexpr std::size_t kNone = static_cast<std::size_t>(-1);

class Regions {
 public:
  Regions(const Classes& classes, std::size_t columns)
      : classes_(classes), columns_(columns), region_of_(classes.size(), kNone) {}

  std::vector<ClassRegion> find() {
    for (std::size_t cell = 0; cell < classes_.size(); ++cell) {
      if (classes_[cell] && region_of_[cell] == kNone) add_region(cell);
    }
    return std::move(regions_);
  }

 private:
  // The cell on the other edge, or kNone at the edge of the grid.
  std::size_t neighbour(std::size_t cell, Edge edge) const {
    const std::size_t column = cell % columns_;
    if (edge == top) return cell < columns_ ? kNone : cell - columns_;
    if (edge == bottom) return cell + columns_ >= classes_.size() ? kNone : cell + columns_;
    if (edge == left) return column == 0 ? kNone : cell - 1;
    return column + 1 == columns_ ? kNone : cell + 1;
  }

  void add_region(std::size_t first) {
    const std::size_t number = regions_.size();
    ClassRegion region{.class_number = *classes_[first], .cells = {first}, .rings = {}};
    region_of_[first] = number;
    for (std::size_t i = 0; i < region.cells.size(); ++i) {
      for (const Edge edge : kEdges) {
        const std::size_t other = neighbour(region.cells[i], edge);
        if (other == kNone || region_of_[other] != kNone || classes_[other] != classes_[first])
          continue;
        region_of_[other] = number;
        region.cells.push_back(other);
      }
    }
    std::sort(region.cells.begin(), region.cells.end());
    add_rings(region, number);
    regions_.push_back(std::move(region));
  }

  // Follows the edges between the region and others. The first edge is on the outer ring, because
  // it is the top of the region's first cell.
  void add_rings(ClassRegion& region, std::size_t number) const {
    std::map<std::pair<std::size_t, Edge>, bool> followed;  // by cell and edge
    for (const std::size_t cell : region.cells) {
      for (const Edge edge : kEdges) {
        const std::size_t other = neighbour(cell, edge);
        if (other == kNone || region_of_[other] != number) followed[{cell, edge}] = false;
      }
    }
    for (auto& [start, done] : followed) {
      if (done) continue;
      std::vector<GridCorner> ring;
      auto [cell, edge] = start;
      do {
        followed[{cell, edge}] = true;
        const Edge before = edge;
        std::tie(cell, edge) = next(cell, edge, number);
        if (edge != before) ring.push_back(corner(cell, edge));
      } while (std::pair(cell, edge) != start);
      region.rings.push_back(std::move(ring));
    }
  }

  // The next edge around the region: of the cell beyond that ahead, of the cell ahead, or of the
  // same cell. If only the first touches this cell's corner, this keeps holes apart from the
  // outside.
  std::pair<std::size_t, Edge> next(std::size_t cell, Edge edge, std::size_t number) const {
    const Edge ahead = static_cast<Edge>((edge + 1) % 4);
    const auto belongs = [&](std::size_t one) { return one != kNone && region_of_[one] == number; };
    const std::size_t following = neighbour(cell, ahead);
    const std::size_t beyond = following == kNone ? kNone : neighbour(following, edge);
    if (belongs(beyond)) return {beyond, static_cast<Edge>((edge + 3) % 4)};
    if (belongs(following)) return {following, edge};
    return {cell, ahead};
  }

  // Where a edge begins.
  GridCorner corner(std::size_t cell, Edge edge) const {
    const std::size_t column = cell % columns_, row = cell / columns_;
    return {column + (edge == right || edge == bottom ? 1 : 0),
            row + (edge == bottom || edge == left ? 1 : 0)};
  }

  const Classes& classes_;
  const std::size_t columns_;
  std::vector<std::size_t> region_of_;  // by cell
  std::vector<ClassRegion> regions_;
};

}  // namespace

std::vector<ClassRegion> join_cells(const Classes& classes, std::size_t columns) {
  return Regions(classes, columns).find();
}

}  // namespace frag::trainer
