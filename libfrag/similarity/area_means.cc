// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/area_means.h"

#include <cmath>

#include "libfrag/image/convert.h"

namespace frag {
namespace {

// The samples that a cell covers along one axis. Their weights add up to the length of the cell.
struct Cell {
  std::int64_t first = 0, last = 0;
  std::int64_t first_weight = 0;
  std::int64_t last_weight = 0;  // 0 if the cell is within one sample
};

// Cell i covers [i * length, (i + 1) * length); sample p covers
// [p * kMeans, (p + 1) * kMeans).
std::vector<Cell> lay_cells(std::int64_t length) {
  std::vector<Cell> cells;
  for (int i = 0; i < kMeans; ++i) {
    const std::int64_t begin = i * length;
    const std::int64_t end = begin + length;
    Cell cell;
    cell.first = begin / kMeans;
    cell.last = (end - 1) / kMeans;
    const bool one = cell.first == cell.last;
    cell.first_weight = one ? length : (cell.first + 1) * kMeans - begin;
    cell.last_weight = one ? 0 : end - cell.last * kMeans;
    cells.push_back(cell);
  }
  return cells;
}

// Element j * kMeans + i is the weighted sum over column cell i and row cell j.
template <class RowOf>
std::vector<std::int64_t> sum_areas(const Image& gray, const RowOf& row_of) {
  const std::vector<Cell> columns = lay_cells(gray.width());
  const std::vector<Cell> rows = lay_cells(gray.height());
  std::vector<std::int64_t> sums(columns.size() * rows.size());
  for (std::size_t j = 0; j < rows.size(); ++j) {
    for (std::int64_t y = rows[j].first; y <= rows[j].last; ++y) {
      const std::int64_t weight = y == rows[j].first  ? rows[j].first_weight
                                  : y == rows[j].last ? rows[j].last_weight
                                                      : kMeans;
      const auto* row = row_of(y);
      for (std::size_t i = 0; i < columns.size(); ++i) {
        const Cell& cell = columns[i];
        std::int64_t inner = 0;
        for (std::int64_t x = cell.first + 1; x < cell.last; ++x) inner += row[x];
        sums[j * columns.size() + i] +=
            weight * (cell.first_weight * row[cell.first] + kMeans * inner +
                      cell.last_weight * row[cell.last]);
      }
    }
  }
  return sums;
}

}  // namespace

std::vector<std::int32_t> area_means(const Image& image) {
  if (image.channels() != 1) return area_means(to_gray(image));
  const bool deep = image.bits() == 16;
  const std::vector<std::int64_t> sums =
      deep ? sum_areas(image, [&](std::int64_t y) { return image.row16(y); })
           : sum_areas(image, [&](std::int64_t y) { return image.row(y); });
  const std::int64_t area = image.width() * image.height();
  std::vector<std::int32_t> means;
  means.reserve(sums.size());
  for (const std::int64_t sum : sums)
    means.push_back(static_cast<std::int32_t>(((deep ? sum : 256 * sum) + area / 2) / area));
  return means;
}

// Integers correct the floating-point estimate, so that every machine agrees.
std::int64_t integer_root(std::int64_t value) {
  auto root = static_cast<std::int64_t>(std::sqrt(static_cast<double>(value)));
  while (root * root > value) --root;
  while ((root + 1) * (root + 1) <= value) ++root;
  return root;
}

}  // namespace frag
