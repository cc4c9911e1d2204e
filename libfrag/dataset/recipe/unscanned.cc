// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/recipe/unscanned.h"

#include <algorithm>

namespace frag {
namespace {

constexpr std::uint32_t kBlackLevel = 4;  // leaves room for the noise of JPEG
constexpr std::uint32_t kDimLevel = 64;
constexpr std::uint32_t kSpecimenContrast = 16;  // grey levels
constexpr std::size_t kLeastUnscanned = 64;      // cells: a quarter of a tile

class BlackAreas {
 public:
  BlackAreas(const std::vector<DetailCell>& cells, std::int64_t columns)
      : cells_(cells),
        columns_(static_cast<std::size_t>(columns)),
        rows_(cells.size() / columns_),
        seen_(cells.size()) {}

  std::vector<bool> run() {
    std::vector<bool> all(cells_.size());
    std::vector<bool> at_edge(cells_.size());
    for (std::size_t i = 0; i < cells_.size(); ++i) {
      if (seen_[i] || !is_black(i)) continue;
      const std::vector<std::uint32_t> area = area_from(i);
      if (area.size() < kLeastUnscanned) continue;
      mark(area, all);
      if (std::ranges::any_of(area, [this](std::size_t cell) { return is_at_edge(cell); }))
        mark(area, at_edge);
    }
    const Levels rest = levels_outside(all);
    if (rest.high < kDimLevel || rest.low == UINT8_MAX) return {};
    const std::vector<bool>& found = rest.high - rest.low >= kSpecimenContrast ? all : at_edge;
    return std::ranges::contains(found, true) ? found : std::vector<bool>();
  }

 private:
  struct Levels {
    std::uint32_t low = UINT8_MAX;
    std::uint32_t high = 0;
  };

  std::uint32_t mean(std::size_t cell) const { return cells_[cell].sum / cells_[cell].pixels; }
  bool is_black(std::size_t cell) const { return mean(cell) <= kBlackLevel; }
  bool is_at_edge(std::size_t cell) const {
    const std::size_t x = cell % columns_, y = cell / columns_;
    return x == 0 || y == 0 || x + 1 == columns_ || y + 1 == rows_;
  }

  // Visits the cell and its up to eight neighbours.
  template <class Visit>
  void around(std::size_t cell, const Visit& visit) const {
    const std::size_t x = cell % columns_, y = cell / columns_;
    for (std::size_t v = y == 0 ? 0 : y - 1; v < std::min(rows_, y + 2); ++v) {
      for (std::size_t u = x == 0 ? 0 : x - 1; u < std::min(columns_, x + 2); ++u)
        visit(v * columns_ + u);
    }
  }

  std::vector<std::uint32_t> area_from(std::size_t first) {
    std::vector<std::uint32_t> area{static_cast<std::uint32_t>(first)};
    seen_[first] = true;
    std::size_t next = 0;
    while (next < area.size()) {
      around(area[next++], [&](std::size_t cell) {
        if (seen_[cell] || !is_black(cell)) return;
        seen_[cell] = true;
        area.push_back(static_cast<std::uint32_t>(cell));
      });
    }
    return area;
  }

  void mark(const std::vector<std::uint32_t>& area, std::vector<bool>& bits) const {
    for (const std::uint32_t cell : area) around(cell, [&](std::size_t one) { bits[one] = true; });
  }

  // Leaves out smaller black areas and their borders too, which are no second kind of specimen.
  Levels levels_outside(const std::vector<bool>& bits) const {
    Levels levels;
    for (std::size_t i = 0; i < cells_.size(); ++i) {
      bool near_black = bits[i];
      if (!near_black) around(i, [&](std::size_t one) { near_black = near_black || seen_[one]; });
      if (!near_black) levels = {std::min(levels.low, mean(i)), std::max(levels.high, mean(i))};
    }
    return levels;
  }

  const std::vector<DetailCell>& cells_;
  std::size_t columns_;
  std::size_t rows_;
  std::vector<bool> seen_;  // black cells whose area is known
};

}  // namespace

std::vector<bool> unscanned_cells(const std::vector<DetailCell>& cells, std::int64_t columns) {
  return BlackAreas(cells, columns).run();
}

}  // namespace frag
