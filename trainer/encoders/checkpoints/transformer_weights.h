// SPDX-License-Identifier: Apache-2.0
//
// Converts the vision transformers of timm, Meta and the library transformers to our model "vit".
#pragma once

#include <cstdint>
#include <optional>

#include "libfrag/weights/model_weights.h"
#include "trainer/encoders/hub/hub_folder.h"

namespace frag::trainer {

inline constexpr char kPatches[] = "patch_embed.proj.weight";
inline constexpr char kPositions[] = "pos_embed";  // [1, patches, width]

struct PublishedTransformer {
  TransformerShape shape;
  std::int64_t input = 0;      // edge in pixels: the stated one, else from the position embedding
  bool guessed_heads = false;  // no configuration gives the number of attention heads
};

// Gives a vision transformer's tensors our names and layout, and reads its shape from them. Other
// networks stay unchanged and give nullopt. Errc::bad_input for an unsupported variant.
std::optional<PublishedTransformer> adopt_transformer(rounds::ModelWeights& weights,
                                                      const HubSettings& hub);

// The patches per side of a square grid of `patches` in all; 0 if that is not a square number.
std::int64_t grid_of(std::int64_t patches);

}  // namespace frag::trainer
