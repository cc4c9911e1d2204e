// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/outline_index.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "libfrag/similarity/products.h"

namespace frag {
namespace {

static_assert(Outline::kEdge == kProductEdge && kSymmetries == kProductOutlines);

// The best two of the symmetries whose bits are set in `near`.
AlikeOutline best_symmetries(const std::array<std::int32_t, kSymmetries>& products,
                             std::int64_t norms, unsigned near) {
  constexpr int kBelowAll = -1001;
  AlikeOutline best{.likeness = kBelowAll};
  int next = kBelowAll;
  for (int symmetry = 0; symmetry < kSymmetries; ++symmetry) {
    if ((near >> symmetry & 1U) == 0) continue;
    const int alike = static_cast<int>(std::int64_t{products[symmetry]} * 1000 / norms);
    if (alike > best.likeness) {
      next = std::exchange(best.likeness, alike);
      best.symmetries = {symmetry, best.symmetries[0]};
    } else if (alike > next) {
      next = alike;
      best.symmetries[1] = symmetry;
    }
  }
  return best;
}

}  // namespace

OutlineIndex::OutlineIndex(std::vector<Outline> outlines, int bits)
    : outlines_(std::move(outlines)), bits_(bits) {
  for (const Outline& outline : outlines_) hashes_.push_back(outline.hash);
}

std::vector<AlikeOutline> OutlineIndex::most_alike(std::uint32_t position) const {
  const Outline& own = outlines_[position];
  alignas(64) std::array<std::int16_t, kSymmetries * sizeof own.detail> turned{};
  std::array<std::uint64_t, kSymmetries> keys{};
  for (int symmetry = 0; symmetry < kSymmetries; ++symmetry) {
    const Outline one = turn(own, symmetry);
    std::ranges::copy(one.detail, &turned[symmetry * one.detail.size()]);
    keys[symmetry] = one.hash;
  }
  std::vector<std::uint8_t> near(hashes_.size());
  mark_near_hashes(keys, hashes_, bits_, near.data());
  near[position] = 0;

  std::vector<AlikeOutline> found;
  int least = kLeastLikeness;  // that can still enter `found`
  for (std::uint32_t other = 0; other < near.size(); ++other) {
    if (near[other] == 0) continue;
    const std::int64_t norms = own.norm * outlines_[other].norm;
    const auto products = outline_products(outlines_[other].detail.data(), turned.data());
    // Spares most outlines the divisions.
    if (norms == 0 || std::int64_t{std::ranges::max(products)} * 1000 < least * norms) continue;
    AlikeOutline alike = best_symmetries(products, norms, near[other]);
    if (alike.likeness < least) continue;
    alike.position = other;
    found.insert(
        std::ranges::upper_bound(found, alike.likeness, std::greater(), &AlikeOutline::likeness),
        alike);
    if (found.size() < kMost) continue;
    found.resize(kMost);
    least = found.back().likeness + 1;
  }
  return found;
}

}  // namespace frag
