// SPDX-License-Identifier: Apache-2.0
//
// The options of a vision transformer. The defaults are ViT-S/16.
#pragma once

#include <cstdint>
#include <string>

#include "libfrag/base/json.h"

namespace frag::trainer {

// The model name of the vision transformer, as in --model and in model cards.
inline constexpr char kTransformer[] = "vit";

// How a transformer's output tokens become the features that the classification head reads.
enum class TokenPooling {
  class_token,
  class_and_mean,  // the class token, concatenated with the mean of the patch tokens
};
inline constexpr const char* kPoolingNames[] = {"class", "class-mean"};

// How position embeddings are resized for another number of patches. All methods are bicubic.
enum class PositionResizing {
  antialiased,  // as in timm, and in DINOv2 with registers
  plain,        // as in the library `transformers`
  offset,       // Meta's DINOv2 without registers: as if there were 0.1 patches more
};
inline constexpr const char* kPositionResizingNames[] = {"antialiased", "plain", "offset"};

struct TransformerShape {
  std::int64_t patch = 16;   // edge, pixels
  std::int64_t width = 384;  // of a token; a multiple of `heads`
  std::int64_t depth = 12;   // blocks
  std::int64_t heads = 6;
  std::int64_t hidden = 1536;  // inputs of an MLP's second layer
  bool swiglu = false;         // instead of GELU
  bool layer_scale = false;
  std::int64_t registers = 0;
  double epsilon = 1e-6;  // of the layer norms
  TokenPooling pooling = TokenPooling::class_token;
  PositionResizing resizing = PositionResizing::antialiased;

  bool operator==(const TransformerShape&) const = default;
};

Json to_json(const TransformerShape& shape);

// Parses and checks a shape. Throws Errc::bad_input, which begins with `what` and names the key.
TransformerShape transformer_shape_from_json(const Json& json, const std::string& what);

// Throws Errc::usage for a name that is not in kPoolingNames.
TokenPooling parse_pooling(const std::string& name);

}  // namespace frag::trainer
