// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/view_matcher.h"

#include <algorithm>
#include <cstdlib>
#include <tuple>

#include "libfrag/similarity/area_means.h"
#include "libfrag/similarity/products.h"

namespace frag {
namespace {

constexpr int kEdge = View::kEdge, kCell = View::kCell, kCells = View::kCells;
constexpr int kBlock = 2 * kCell;  // samples per edge of a block
constexpr int kReach = 9;       // samples that a crop of 5 % per edge moves a block, and some more
constexpr int kAgreeing = 400;  // the least likeness of blocks that agree
constexpr int kFewest = 4;      // blocks that can agree on a placement

using Detail = std::array<std::int16_t, kEdge * kEdge>;

static_assert(kBlock == kProductEdge && kEdge == kProductStride);

std::int32_t product(const std::int16_t* first, const std::int16_t* second) {
  std::int32_t sum = 0;
  block_products(first, second, 1, 1, &sum);
  return sum;
}

// From the centre of the view to that of a block.
constexpr int from_centre(int corner) {
  return corner + kBlock / 2 - kEdge / 2;
}

constexpr std::size_t block_number(int x, int y) {
  return static_cast<std::size_t>(y / kBlock * kViewBlocks + x / kBlock);
}

// A crop moves blocks, or stretches the view.
bool is_cropped(const AxisMove& move) {
  return std::abs(move.shift) >= 16 || std::abs(move.stretch) >= 4096 / 128;
}

// The contrast of a block in one view, and how much of it the other view lacks.
struct Difference {
  std::int64_t contrast = 0, missing = 0;
  bool agrees = false;
};

// The share of the contrast that agrees, in thousandths. Noise also makes blocks of a copy differ,
// so twice the median difference of agreeing blocks is subtracted.
std::int64_t agreeing_share(const std::vector<Difference>& blocks) {
  std::vector<std::int64_t> noise;
  for (const Difference& block : blocks) {
    if (block.agrees) noise.push_back(block.missing);
  }
  if (noise.empty()) return 0;
  const auto middle = noise.begin() + static_cast<std::ptrdiff_t>(noise.size() / 2);
  std::nth_element(noise.begin(), middle, noise.end());
  std::int64_t all = 1, different = 0;
  for (const Difference& block : blocks) {
    all += block.contrast;
    different += std::max<std::int64_t>(0, block.missing - 2 * *middle);
  }
  return 1000 - 1000 * different / all;
}

}  // namespace

ViewVerdict judge(const ViewMatch& match) {
  constexpr int kEnough = 12;  // blocks
  if (match.share < 500 || match.weight < 600) return ViewVerdict::different;
  if (match.blocks < kFewest) return ViewVerdict::little;
  // Another photograph of the same object does not fit exactly; a repeating pattern also fits
  // elsewhere.
  // Two places in one fine texture pass one of the first two limits by chance, not both by far.
  const bool same = match.weight >= 800 && match.share + match.weight >= 1550 &&
                    match.exact >= 600 && match.shifted * 20 < match.fit * 19;
  if (match.blocks >= kEnough) return same ? ViewVerdict::same : ViewVerdict::look;
  return same && match.share >= 900 && match.weight >= 900 ? ViewVerdict::same
                                                           : ViewVerdict::little;
}

// The other view as it lies on this one.
struct ViewMatcher::Laid {
  Detail detail{};
  // The samples of the other view, in 1/16, that lie on column x and row y; may be outside of it.
  std::array<int, kEdge> from_x{}, from_y{};

  static bool inside(int from) { return from >= 0 && from <= 16 * (kEdge - 1); }
  bool covers(int x, int y) const {
    return inside(from_x[x]) && inside(from_x[x + kBlock - 1]) && inside(from_y[y]) &&
           inside(from_y[y + kBlock - 1]);
  }
  // The cell of the other view that lies on the centre of the cell at (x, y).
  int cell_on(int x, int y) const {
    const auto number = [](int sample) { return std::clamp(sample / 16 / kCell, 0, kCells - 1); };
    return number(from_y[y + kCell / 2]) * kCells + number(from_x[x + kCell / 2]);
  }
};

ViewMatcher::ViewMatcher(const View& view) : contrast_(view.contrast) {
  std::copy(view.detail.begin(), view.detail.end(), detail_.begin());
  // The sums of the squares above and to the left of each sample.
  constexpr int kSums = kEdge + 1;
  std::vector<std::int32_t> sums(kSums * kSums);
  for (int y = 0; y < kEdge; ++y) {
    std::int32_t row = 0;
    for (int x = 0; x < kEdge; ++x) {
      row += detail_[y * kEdge + x] * detail_[y * kEdge + x];
      sums[(y + 1) * kSums + x + 1] = sums[y * kSums + x + 1] + row;
    }
  }
  norms_.reserve(kPlaces * kPlaces);
  for (int y = 0; y < kPlaces; ++y) {
    for (int x = 0; x < kPlaces; ++x) {
      const std::int32_t* above = &sums[y * kSums + x];
      const std::int32_t* below = above + kBlock * kSums;
      norms_.push_back(static_cast<std::int32_t>(
          1 + integer_root(below[kBlock] - below[0] - above[kBlock] + above[0])));
    }
  }
}

// Searches a square around (x, y), at most `reach` samples away.
ViewMatcher::Found ViewMatcher::find(const std::int16_t* block, int x, int y, int reach) const {
  Found best{x, y, x, y, 1 + integer_root(product(block, block)), 0};
  std::int64_t best_product = 0, best_norm = 1;
  const int left = std::max(0, x - reach), right = std::min(kPlaces - 1, x + reach);
  const int top = std::max(0, y - reach), bottom = std::min(kPlaces - 1, y + reach);
  std::array<std::int32_t, (2 * kReach + 1) * (2 * kReach + 1)> products;
  block_products(block, &detail_[top * kEdge + left], right - left + 1, bottom - top + 1,
                 products.data());
  const std::int32_t* next = products.data();
  for (int v = top; v <= bottom; ++v) {
    for (int u = left; u <= right; ++u) {
      const std::int64_t found = *next++;
      const std::int64_t norm = norm_at(u, v);
      if (found * best_norm <= best_product * norm) continue;
      best_product = found;
      best_norm = norm;
      best.place_x = u;
      best.place_y = v;
    }
  }
  best.likeness = static_cast<int>(best_product * 1000 / (best_norm * best.norm));
  return best;
}

// Where the blocks of highest contrast are. Stops after half of them if they do not agree.
std::vector<FoundBlock> ViewMatcher::find_strongest(const View& other) const {
  constexpr std::size_t kStrongest = 16;
  struct Corner {
    int x = 0, y = 0;
    std::uint64_t contrast = 0;
  };
  std::vector<Corner> corners;
  corners.reserve(kViewBlocks * kViewBlocks);
  for (int y = 0; y < kCells; y += 2) {
    for (int x = 0; x < kCells; x += 2) {
      const std::uint32_t* cell = &other.contrast[y * kCells + x];
      corners.push_back({x * kCell, y * kCell,
                         std::uint64_t{cell[0]} + cell[1] + cell[kCells] + cell[kCells + 1]});
    }
  }
  std::partial_sort(corners.begin(), corners.begin() + kStrongest, corners.end(),
                    [](const Corner& a, const Corner& b) {
                      return std::tie(b.contrast, a.y, a.x) < std::tie(a.contrast, b.y, b.x);
                    });
  corners.resize(kStrongest);
  Detail detail;
  std::copy(other.detail.begin(), other.detail.end(), detail.begin());
  std::vector<FoundBlock> blocks;
  for (const Corner& corner : corners) {
    const Found found = find(&detail[corner.y * kEdge + corner.x], corner.x, corner.y, kReach);
    if (found.norm < kBlock * kLeastDetail) continue;
    blocks.push_back({from_centre(found.x), from_centre(found.y), found.place_x - found.x,
                      found.place_y - found.y});
    if (blocks.size() == kStrongest / 2 && find_consensus(blocks).agreeing < 3) break;
  }
  return blocks;
}

ViewMatcher::Laid ViewMatcher::lay(const View& other, const ViewPlacement& placement) const {
  Laid laid;
  // Inverts the placement, which changes little from one sample to the next.
  const auto source = [](const AxisMove& move, int to) {
    const int at = to - kEdge / 2;
    return 16 * to - move.of(at - move.of(at) / 16);
  };
  for (int i = 0; i < kEdge; ++i) {
    laid.from_x[i] = source(placement.x, i);
    laid.from_y[i] = source(placement.y, i);
  }
  // Neighbouring columns mostly come from neighbouring columns, so they are mixed as vectors.
  struct Run {
    int begin = 0, end = 0;
    int offset = 0;  // from a column to the left one of its two sources
  };
  std::vector<Run> runs;
  std::array<std::int16_t, kEdge> along{};
  for (int x = 0; x < kEdge; ++x) {
    if (!Laid::inside(laid.from_x[x])) continue;
    along[x] = static_cast<std::int16_t>(laid.from_x[x] % 16);
    const int offset = laid.from_x[x] / 16 - x;
    if (runs.empty() || runs.back().end != x || runs.back().offset != offset)
      runs.push_back({x, x, offset});
    ++runs.back().end;
  }
  std::array<std::int16_t, kEdge + 1> row{};
  for (int y = 0; y < kEdge; ++y) {
    if (!Laid::inside(laid.from_y[y])) continue;
    const int top = laid.from_y[y] / 16, down = laid.from_y[y] % 16;
    const std::int8_t* upper = &other.detail[top * kEdge];
    const std::int8_t* lower = down == 0 ? upper : upper + kEdge;
    for (int x = 0; x < kEdge; ++x)
      row[x] = static_cast<std::int16_t>((16 - down) * upper[x] + down * lower[x]);
    std::int16_t* to = &laid.detail[y * kEdge];
    for (const Run& run : runs) {
      for (int x = run.begin; x < run.end; ++x) {
        // At most 127 * 256.
        const auto sum = static_cast<std::int16_t>((16 - along[x]) * row[x + run.offset] +
                                                   along[x] * row[x + run.offset + 1]);
        to[x] = static_cast<std::int16_t>(sum / 256);
      }
    }
  }
  return laid;
}

// Compares each block with what lies on it, at most `reach` samples away. Blocks without detail in
// both views say nothing and are left out.
std::vector<ViewMatcher::Found> ViewMatcher::compare(const Laid& laid, int reach) const {
  std::vector<Found> blocks;
  blocks.reserve(kViewBlocks * kViewBlocks);
  for (int y = 0; y < kEdge; y += kBlock) {
    for (int x = 0; x < kEdge; x += kBlock) {
      if (!laid.covers(x, y)) continue;
      const Found found = find(&laid.detail[y * kEdge + x], x, y, reach);
      if (std::max(found.norm, norm_at(x, y)) >= kBlock * kLeastDetail) blocks.push_back(found);
    }
  }
  return blocks;
}

// Differences count by their contrast, because the ground may agree and the object on it not. The
// views may differ in contrast, so the lower share of both applies.
int ViewMatcher::common_weight(const View& other, const Laid& laid,
                               const std::vector<Found>& blocks) const {
  std::vector<Difference> own, others;
  for (const Found& block : blocks) {
    std::int64_t contrast = 0, other_contrast = 0;
    for (const int y : {block.y, block.y + kCell}) {
      for (const int x : {block.x, block.x + kCell}) {
        contrast += contrast_[y / kCell * kCells + x / kCell];
        other_contrast += other.contrast[laid.cell_on(x, y)];
      }
    }
    const std::int64_t unlike = 1'000'000 - std::int64_t{block.likeness} * block.likeness;
    const bool agrees = block.likeness >= kAgreeing;
    own.push_back({contrast, contrast * unlike / 1'000'000, agrees});
    others.push_back({other_contrast, other_contrast * unlike / 1'000'000, agrees});
  }
  return static_cast<int>(std::min(agreeing_share(own), agreeing_share(others)));
}

int ViewMatcher::shifted_fit(const Laid& laid, const std::vector<Found>& blocks) const {
  constexpr int kNearest = 4;
  std::int64_t best = 0;
  for (int v = -kReach; v <= kReach; ++v) {
    for (int u = -kReach; u <= kReach; ++u) {
      if (std::abs(u) < kNearest && std::abs(v) < kNearest) continue;
      std::int64_t sum = 0, count = 0;
      for (const Found& block : blocks) {
        const int x = block.x + u, y = block.y + v;
        if (x < 0 || x >= kPlaces || y < 0 || y >= kPlaces) continue;
        const std::int64_t found =
            product(&laid.detail[block.y * kEdge + block.x], &detail_[y * kEdge + x]);
        sum += found * 1000 / (block.norm * norm_at(x, y));
        ++count;
      }
      if (count > 0 && 2 * count >= static_cast<std::int64_t>(blocks.size()))
        best = std::max(best, sum / count);
    }
  }
  return static_cast<int>(best);
}

// In fine regular textures, blocks are found in wrong places. Then a copy without a crop still fits
// without a move.
ViewMatch ViewMatcher::match(const View& other, const BlockSet& ignored) const {
  const Consensus consensus = find_consensus(find_strongest(other));
  ViewMatch moved;
  if (consensus.agreeing >= kFewest) moved = match_at(other, consensus.placement, ignored);
  if (judge(moved) == ViewVerdict::same) return moved;
  const ViewMatch unmoved = match_at(other, {}, ignored);
  return judge(unmoved) > judge(moved) ? unmoved : moved;
}

ViewMatch ViewMatcher::match_at(const View& other, ViewPlacement placement,
                                const BlockSet& ignored) const {
  for (int round = 0; round < 2; ++round) {
    std::vector<FoundBlock> moved;
    const std::vector<Found> found = compare(lay(other, placement), 2);
    for (const Found& block : found) {
      if (block.likeness < kAgreeing) continue;
      moved.push_back({from_centre(block.x), from_centre(block.y), block.place_x - block.x,
                       block.place_y - block.y});
    }
    if (4 * moved.size() < found.size()) return {};
    refine(placement, moved);
  }
  const Laid laid = lay(other, placement);
  std::vector<Found> blocks = compare(laid, 1);
  std::erase_if(blocks,
                [&](const Found& block) { return ignored[block_number(block.x, block.y)]; });
  ViewMatch match;
  match.blocks = static_cast<int>(blocks.size());
  if (blocks.empty()) return match;
  int agreeing = 0, exact = 0;
  for (const Found& block : blocks) {
    match.fit += block.likeness;
    if (block.likeness < kAgreeing) continue;
    ++agreeing;
    if (block.place_x == block.x && block.place_y == block.y) ++exact;
  }
  match.fit /= match.blocks;
  match.share = 1000 * agreeing / match.blocks;
  match.exact = 1000 * exact / std::max(1, agreeing);
  match.weight = common_weight(other, laid, blocks);
  match.cropped = is_cropped(placement.x) || is_cropped(placement.y);
  if (judge(match) == ViewVerdict::same) match.shifted = shifted_fit(laid, blocks);
  return match;
}

BlockSet ViewMatcher::common_blocks(const View& other) const {
  constexpr int kCommon = 600;
  BlockSet common;
  for (const Found& block : compare(lay(other, {}), 1)) {
    if (block.likeness >= kCommon) common.set(block_number(block.x, block.y));
  }
  return common;
}

}  // namespace frag
