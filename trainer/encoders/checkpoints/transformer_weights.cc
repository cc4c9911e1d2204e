// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/checkpoints/transformer_weights.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <string_view>
#include <utility>

#include "libfrag/base/unicode.h"
#include "trainer/encoders/refuse.h"

namespace frag::trainer {
namespace {

struct Floats {
  std::vector<std::int64_t> shape;
  std::vector<float> numbers;
};
using Tensors = std::map<std::string, Floats>;

constexpr const char* kPatchesOfTransformers = "embeddings.patch_embeddings.projection.weight";

// Parts of names, theirs and ours. Each is replaced once, in this order.
constexpr std::pair<std::string_view, std::string_view> kOtherNames[] = {
    // transformers
    {"embeddings.patch_embeddings.projection", "patch_embed.proj"},
    {"embeddings.position_embeddings", kPositions},
    {"embeddings.", ""},
    {"encoder.layer.", "blocks."},
    {"attention.attention.", "attn."},
    {"attention.output.dense", "attn.proj"},
    {"intermediate.dense", "mlp.fc1"},
    {"output.dense", "mlp.fc2"},
    {"weights_in", "fc1"},
    {"weights_out", "fc2"},
    {"layer_scale1.lambda1", "ls1.gamma"},
    {"layer_scale2.lambda1", "ls2.gamma"},
    {"layernorm_before", "norm1"},
    {"layernorm_after", "norm2"},
    {"layernorm.", "norm."},
    // Meta
    {"register_tokens", "reg_token"},
    {"mlp.w12", "mlp.fc1"},
    {"mlp.w3", "mlp.fc2"}};

// Layers of related networks, which would go unused like a head.
constexpr std::string_view kOtherLayers[] = {"norm_pre.",  "fc_norm.",       "attn_pool.",
                                             "dist_token", "storage_tokens", "distillation_token",
                                             "rope",       "pre_logits.",    "rel_pos_bias"};

bool is_digit_at(const std::string& text, std::size_t at) {
  return at < text.size() && text[at] >= '0' && text[at] <= '9';
}

std::string our_name(std::string name) {
  for (const auto& [theirs, ours] : kOtherNames) {
    if (const std::size_t at = name.find(theirs); at != std::string::npos)
      name.replace(at, theirs.size(), ours);
  }
  // Meta's training wraps the blocks in chunks: blocks.CHUNK.BLOCK.
  constexpr std::string_view kBlocks = "blocks.";
  const std::size_t dot = name.find('.', kBlocks.size());
  if (name.starts_with(kBlocks) && dot != std::string::npos && is_digit_at(name, dot + 1))
    name.erase(kBlocks.size(), dot + 1 - kBlocks.size());
  return name;
}

Tensors take_tensors(rounds::ModelWeights& weights) {
  Tensors tensors;
  for (std::size_t i = 0; i < weights.numbers.size(); ++i) {
    const rounds::TensorInfo& info = weights.layout.tensors[i];
    const std::string name = our_name(info.name);
    const auto begins_it = [&](std::string_view layer) { return name.starts_with(layer); };
    if (std::ranges::any_of(kOtherLayers, begins_it))
      refuse("transformers with the layer " + printable(name) + " are not supported");
    // The first serves only in pretraining, the second comes after the features.
    if (name == "mask_token" || name.starts_with("pooler.")) continue;
    if (name == "reg_token" && info.elements() == 0) continue;
    if (info.dtype != rounds::DType::f32) refuse(printable(name) + " holds whole numbers");
    if (!tensors.emplace(name, Floats{info.shape, std::move(weights.numbers[i].floats)}).second)
      refuse("it has the tensor " + printable(name) + " under two names");
  }
  weights = {};
  return tensors;
}

Floats& needed(Tensors& tensors, const std::string& name, std::size_t dimensions) {
  const auto found = tensors.find(name);
  if (found == tensors.end() || found->second.shape.size() != dimensions ||
      found->second.numbers.empty())
    refuse("this kind of transformer is not supported: it lacks the usual " + name);
  return found->second;
}

void join_projections(Tensors& tensors, const std::string& attention, std::int64_t width) {
  for (const auto& [kind, dimensions] : {std::pair(".weight", 2u), std::pair(".bias", 1u)}) {
    if (!tensors.contains(attention + "query" + kind)) continue;
    Floats joined{needed(tensors, attention + "query" + kind, dimensions).shape, {}};
    for (const char* part : {"query", "key", "value"}) {
      const Floats& one = needed(tensors, attention + part + kind, dimensions);
      if (one.shape != joined.shape)
        refuse(attention + part + kind + " has another shape than the query");
      joined.numbers.insert(joined.numbers.end(), one.numbers.begin(), one.numbers.end());
      tensors.erase(attention + part + kind);
    }
    joined.shape[0] *= 3;
    tensors[attention + "qkv" + kind] = std::move(joined);
  }
  tensors.try_emplace(attention + "qkv.bias",
                      Floats{{3 * width}, std::vector<float>(static_cast<std::size_t>(3 * width))});
}

// A head has 64 numbers, except in the huge and giant models.
std::int64_t default_heads(std::int64_t width) {
  constexpr std::int64_t kWithSixteen[] = {1152, 1280, 1408, 1664};
  return std::ranges::contains(kWithSixteen, width) ? 16 : std::max<std::int64_t>(1, width / 64);
}

// How many of the first positions belong to the class token and the registers.
std::int64_t leading_positions(std::int64_t positions, const TransformerShape& shape,
                               std::int64_t input, bool timms) {
  std::vector<std::int64_t> layouts{1};
  if (timms) layouts.push_back(0);
  if (timms && shape.registers > 0) layouts.push_back(1 + shape.registers);
  std::erase_if(layouts, [&](std::int64_t leading) { return grid_of(positions - leading) == 0; });
  if (layouts.empty()) refuse("its positions are not those of a square image");
  if (layouts.size() == 1) return layouts.front();
  for (const std::int64_t leading : layouts) {
    if (grid_of(positions - leading) * shape.patch == input) return leading;
  }
  refuse("its positions suit two input sizes; put its config.json next to it");
}

// A learned token plus a learned position is a learned token, so one layout serves for all.
void fold_positions(Tensors& tensors, std::int64_t leading) {
  Floats& positions = tensors.at(kPositions);
  auto position = positions.numbers.begin();
  for (const char* name : {"cls_token", "reg_token"}) {
    if (position - positions.numbers.begin() == leading * positions.shape[2]) break;
    for (float& number : tensors.at(name).numbers) number += *position++;
  }
  positions.numbers.erase(positions.numbers.begin(), position);
  positions.shape[1] -= leading;
}

// The number of tokens in [1, tokens, width].
std::int64_t tokens_in(Tensors& tensors, const char* name, std::int64_t width) {
  const std::vector<std::int64_t>& shape = needed(tensors, name, 3).shape;
  if (shape[0] != 1 || shape[2] != width) refuse(name + (" is " + rounds::shape_text(shape)));
  return shape[1];
}

TransformerShape shape_of(Tensors& tensors, const TransformerSettings& stated) {
  const std::vector<std::int64_t> patches = needed(tensors, kPatches, 4).shape;
  TransformerShape shape{.patch = patches[2], .width = patches[0], .depth = 0};
  if (tokens_in(tensors, "cls_token", shape.width) != 1) refuse("it has several class tokens");
  while (tensors.contains("blocks." + std::to_string(shape.depth) + ".norm1.weight")) ++shape.depth;
  shape.heads = stated.heads.value_or(default_heads(shape.width));
  shape.hidden = needed(tensors, "blocks.0.mlp.fc2.weight", 2).shape[1];
  shape.swiglu = needed(tensors, "blocks.0.mlp.fc1.weight", 2).shape[0] == 2 * shape.hidden;
  shape.layer_scale = tensors.contains("blocks.0.ls1.gamma");
  if (tensors.contains("reg_token")) shape.registers = tokens_in(tensors, "reg_token", shape.width);
  shape.epsilon = stated.epsilon.value_or(shape.epsilon);
  shape.pooling = stated.pooling.value_or(shape.pooling);
  if (!stated.activation.empty() && stated.activation != (shape.swiglu ? "silu" : "gelu"))
    refuse("transformers with the activation " + printable(stated.activation) +
           " are not supported");
  return transformer_shape_from_json(to_json(shape), "the transformer");  // checks the limits
}

}  // namespace

std::int64_t grid_of(std::int64_t patches) {
  const std::int64_t edge = patches > 0 ? std::llround(std::sqrt(static_cast<double>(patches))) : 0;
  return edge * edge == patches ? edge : 0;
}

std::optional<PublishedTransformer> adopt_transformer(rounds::ModelWeights& weights,
                                                      const HubSettings& hub) {
  const auto has = [&](const char* name) { return weights.layout.find(name) != nullptr; };
  if (!has(kPatches) && !has(kPatchesOfTransformers)) return std::nullopt;
  const bool metas = has("mask_token") || has("register_tokens");
  const bool timms = has(kPatches) && !metas;
  Tensors tensors = take_tensors(weights);
  TransformerShape shape = shape_of(tensors, hub.transformer);
  const PositionResizing own = timms || shape.registers > 0 ? PositionResizing::antialiased
                               : metas                      ? PositionResizing::offset
                                                            : PositionResizing::plain;
  shape.resizing = hub.transformer.resizing.value_or(own);
  for (std::int64_t block = 0; block < shape.depth; ++block)
    join_projections(tensors, "blocks." + std::to_string(block) + ".attn.", shape.width);
  const std::int64_t positions = tokens_in(tensors, kPositions, shape.width);
  const std::int64_t leading = leading_positions(positions, shape, hub.input, timms);
  fold_positions(tensors, leading);
  for (auto& [name, tensor] : tensors) {
    weights.layout.tensors.push_back({.name = name, .shape = std::move(tensor.shape)});
    weights.numbers.push_back({.floats = std::move(tensor.numbers), .integers = {}});
  }
  // DINOv2 has positions for 518 px, but was trained and is measured at 224.
  const std::int64_t suited = grid_of(positions - leading) * shape.patch;
  return {{.shape = shape,
           .input = hub.input > 0   ? hub.input
                    : suited == 518 ? 224
                                    : suited,
           .guessed_heads = !hub.transformer.heads && hub.architecture.empty()}};
}

}  // namespace frag::trainer
