// SPDX-License-Identifier: Apache-2.0
//
// The parts of a vision transformer that work on tokens, [N, tokens, width], with timm's names.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "trainer/data/settings/transformer_shape.h"
#include "trainer/nn/models/layers.h"

namespace frag::models {

// A layer that applies layer norm to each token.
LayerPtr token_norm(const trainer::TransformerShape& shape);

// x += ls1 * attn(norm1(x)), then x += ls2 * mlp(norm2(x)). Tokens keep 32 bits between blocks.
class TransformerBlock : public Layer {
 public:
  explicit TransformerBlock(const trainer::TransformerShape& shape);

  at::Tensor forward(const at::Tensor& x) override;
  std::string script(ScriptBody& body, const std::string& x) const override;
  // Packs the linear layers for inference in `type`; at::kChar means 8 bits. Nullopt unpacks them.
  void pack(std::optional<at::ScalarType> type) override;

  // Packs the frozen weights to multiply in `type` while the model trains on the CPU. A block
  // without adapters then passes no gradient on. Nullopt undoes the packing.
  void pack_for_tuning(std::optional<at::ScalarType> type);

  // forward() in two steps: normalised() is norm1(x), and finish() computes the rest from both.
  at::Tensor normalised(const at::Tensor& x) { return norm1_->forward(x); }
  at::Tensor finish(const at::Tensor& x, const at::Tensor& normal);

 private:
  class Branch;
  class Scale;
  struct Packed;
  struct Adapted;

  at::Tensor tune(const at::Tensor& x);

  const trainer::TransformerShape shape_;
  LayerPtr norm1_, norm2_;
  std::shared_ptr<Branch> attention_, mlp_;
  std::shared_ptr<Scale> scale1_, scale2_;
  std::shared_ptr<Packed> packed_;
  std::shared_ptr<Adapted> adapted_;
  bool is_frozen_ = false;
};

// Resizes a position embedding [1, grid * grid, width] to [1, to * to, width].
at::Tensor resize_positions(const at::Tensor& positions, std::int64_t to,
                            trainer::PositionResizing resizing);

}  // namespace frag::models
