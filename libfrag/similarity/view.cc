// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/view.h"

#include <algorithm>
#include <vector>

namespace frag {
namespace {

using Plane = std::vector<std::int64_t>;  // kMeans x kMeans

// Sums each sample with `radius` neighbours on each end along its row, and transposes the result.
// Rows are mirrored at their ends.
Plane sum_rows(const Plane& plane, int radius) {
  Plane sums(plane.size());
  std::vector<std::int64_t> line(static_cast<std::size_t>(kMeans + 2 * radius));
  for (int y = 0; y < kMeans; ++y) {
    const auto row = plane.begin() + y * kMeans;
    std::copy_n(row, kMeans, line.begin() + radius);
    std::reverse_copy(row, row + radius, line.begin());
    std::reverse_copy(row + kMeans - radius, row + kMeans, line.end() - radius);
    std::int64_t sum = 0;
    for (int i = 0; i < 2 * radius; ++i) sum += line[i];
    for (int x = 0; x < kMeans; ++x) {
      sum += line[x + 2 * radius];
      sums[x * kMeans + y] = sum;
      sum -= line[x];
    }
  }
  return sums;
}

// The mean over a square around each sample.
Plane smooth(const Plane& plane, int radius) {
  const int area = (2 * radius + 1) * (2 * radius + 1);
  Plane means = sum_rows(sum_rows(plane, radius), radius);
  for (std::int64_t& mean : means) mean /= area;
  return means;
}

// Detail of two to six samples, in 1/256 grey level. None at the border, because surroundings are
// unknown and a gradient would look like an edge.
Plane relief_of(const Plane& means) {
  constexpr int kBorder = 4;
  Plane relief = smooth(means, 1);
  const Plane coarse = smooth(smooth(means, 3), 3);
  for (int y = 0; y < kMeans; ++y) {
    for (int x = 0; x < kMeans; ++x) {
      const int to_border = std::min({x, y, kMeans - 1 - x, kMeans - 1 - y});
      std::int64_t& sample = relief[y * kMeans + x];
      sample = to_border < kBorder ? 0 : sample - coarse[y * kMeans + x];
    }
  }
  return relief;
}

bool has_detail(const View& view) {
  constexpr int kFewest = 16;  // cells
  int cells = 0;
  for (int cell = 0; cell < View::kCells * View::kCells; ++cell) {
    const std::int8_t* corner = &view.detail[cell / View::kCells * View::kCell * kMeans +
                                             cell % View::kCells * View::kCell];
    int squares = 0;
    for (int y = 0; y < View::kCell; ++y) {
      for (int x = 0; x < View::kCell; ++x)
        squares += corner[y * kMeans + x] * corner[y * kMeans + x];
    }
    if (squares >= View::kCell * View::kCell * kLeastDetail * kLeastDetail) ++cells;
  }
  return cells >= kFewest;
}

}  // namespace

const char* name_of_symmetry(int symmetry) {
  static constexpr std::array<const char*, kSymmetries> kNames = {
      "as it is",
      "mirrored",
      "mirrored and turned by 180 degrees",
      "turned by 180 degrees",
      "mirrored and turned by 90 degrees",
      "turned by 270 degrees",
      "turned by 90 degrees",
      "mirrored and turned by 270 degrees"};
  return kNames[static_cast<std::size_t>(symmetry)];
}

View view_of(std::span<const std::int32_t> means) {
  const Plane relief = relief_of(Plane(means.begin(), means.end()));
  Plane squares;
  for (const std::int64_t sample : relief) squares.push_back(sample * sample);
  const Plane around = smooth(squares, 5);
  View view;
  for (int i = 0; i < kMeans * kMeans; ++i) {
    // One grey level more avoids amplifying rounding errors.
    const std::int64_t deviation = integer_root(around[i]) + 256;
    view.detail[i] =
        static_cast<std::int8_t>(std::clamp<std::int64_t>(32 * relief[i] / deviation, -127, 127));
    view.contrast[i / kMeans / View::kCell * View::kCells + i % kMeans / View::kCell] +=
        static_cast<std::uint32_t>(std::min<std::int64_t>(squares[i] / 256, 1 << 23));
  }
  view.even = !has_detail(view);
  return view;
}

View turn(const View& view, int symmetry) {
  View turned;
  turned.even = view.even;
  const auto turn_square = [symmetry](const auto& from, auto& to, int edge) {
    for (int y = 0; y < edge; ++y) {
      for (int x = 0; x < edge; ++x) to[y * edge + x] = from[turned_index(symmetry, x, y, edge)];
    }
  };
  turn_square(view.detail, turned.detail, kMeans);
  turn_square(view.contrast, turned.contrast, View::kCells);
  return turned;
}

}  // namespace frag
