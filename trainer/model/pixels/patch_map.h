// SPDX-License-Identifier: Apache-2.0
//
// What an encoder sees at each place of an image. Fragments overlap, and neighbours are turned
// differently; their patches are blended, so the map has no seams.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <vector>

#include "libfrag/dataset/source_cache.h"
#include "trainer/model/heads/view_head.h"
#include "trainer/nn/network.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {

inline constexpr std::int64_t kPatchGrid = 16, kPatchComponents = 48;

struct PatchScale {
  std::int64_t factor = 1;           // a fragment has kPatchTile times this many pixels per edge
  std::vector<std::int64_t> depths;  // of the encoder
  LinearHead components{};           // from the features of these

  std::size_t features() const { return components.bias.size(); }
};

// Clockwise.
inline std::size_t quarters_of_fragment(std::size_t row, std::size_t column) {
  return 2 * (row % 2) + column % 2;
}

// What a PatchMap does along one edge of an image.
struct PatchAxis {
  std::vector<std::int64_t> starts;  // of the fragments
  std::vector<float> shares;         // [their patches, pixels]
};
PatchAxis patch_axis(std::int64_t length, std::int64_t factor);

class PatchMap {
 public:
  // `scale` must outlive it.
  PatchMap(const PatchScale& scale, const Box& image);

  std::size_t features() const { return scale_->features(); }

  // The numbers of the fragments that the pixels of `box` need.
  std::vector<std::size_t> fragments_of(const Box& box) const;
  // Before they become components: [patches, features]. Any thread.
  std::vector<float> patches(Network& encoder, const PixelWindow& pixels,
                             std::size_t fragment) const;

  // Computes the fragments of these boxes, on all threads, and forgets all others. `done` gets the
  // share of each.
  void prepare(Network& encoder, const PixelWindow& pixels, std::span<const Box> boxes,
               const std::function<void(double)>& done = {});
  // For a box within a prepared one; `planes` is [components, its pixels]. Any thread.
  void apply(const Box& box, std::span<float> planes) const;

 private:
  const PatchScale* scale_;
  Box image_;
  std::vector<std::int64_t> lefts_, tops_;  // of the fragments, which count row by row
  std::map<std::size_t, std::vector<float>> components_;  // by fragment: [patches, components]
};

}  // namespace frag::trainer
