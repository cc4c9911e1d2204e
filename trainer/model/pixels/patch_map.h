// SPDX-License-Identifier: Apache-2.0
//
// An encoder's patch features at each pixel of an image. Fragments overlap, and neighbours are
// turned differently; their patches are blended, so the map has no seams.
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
  std::vector<std::int64_t> depths;  // the encoder's blocks or stages whose maps are read
  LinearHead components{};           // the PCA of a patch's features at these depths

  std::size_t features() const { return components.bias.size(); }
};

// Returns the clockwise quarter turns with which the encoder sees the fragment at that place.
inline std::size_t quarters_of_fragment(std::size_t row, std::size_t column) {
  return 2 * (row % 2) + column % 2;
}

// How a PatchMap places its fragments and blends their patches along one axis of an image.
struct PatchAxis {
  std::vector<std::int64_t> starts;  // each fragment's first pixel
  std::vector<float> shares;         // blending weights: [patches of all fragments, pixels]
};
PatchAxis patch_axis(std::int64_t length, std::int64_t factor);

class PatchMap {
 public:
  // `scale` must outlive the map.
  PatchMap(const PatchScale& scale, const Box& image);

  std::size_t features() const { return scale_->features(); }

  // Returns the numbers of the fragments that the pixels of `box` need.
  std::vector<std::size_t> fragments_of(const Box& box) const;
  // Encodes one fragment, and returns [patches, features] before the PCA. Thread-safe.
  std::vector<float> patches(Network& encoder, const PixelWindow& pixels,
                             std::size_t fragment) const;

  // Computes the fragments that `boxes` need, on all threads, and forgets all others. `done` is
  // called after each fragment with its share of the work.
  void prepare(Network& encoder, const PixelWindow& pixels, std::span<const Box> boxes,
               const std::function<void(double)>& done = {});
  // Writes [components, pixels] of `box`, which lies in a prepared box, to `planes`. Thread-safe.
  void apply(const Box& box, std::span<float> planes) const;

 private:
  const PatchScale* scale_;
  Box image_;
  std::vector<std::int64_t> lefts_, tops_;  // of the fragments, which count row by row
  std::map<std::size_t, std::vector<float>> components_;  // by fragment: [patches, components]
};

}  // namespace frag::trainer
