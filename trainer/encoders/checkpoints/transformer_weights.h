// SPDX-License-Identifier: Apache-2.0
//
// The vision transformers of timm, Meta and transformers as our model "vit".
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
  std::int64_t input = 0;      // edge in pixels: the stated one, or the one that its positions suit
  bool guessed_heads = false;  // no configuration names the model
};

// Gives the tensors of a transformer our names and layout, and reads its shape from them. nullopt,
// and no change, for other networks. Throws Errc::bad_input for transformers that compute something
// else.
std::optional<PublishedTransformer> adopt_transformer(rounds::ModelWeights& weights,
                                                      const HubSettings& hub);

// The edge of a square with that many patches; 0 if there is none.
std::int64_t grid_of(std::int64_t patches);

}  // namespace frag::trainer
