// SPDX-License-Identifier: Apache-2.0
//
// The heads that turn the features of an image's views into logits. A scale's logits are the mean
// over its views, weighted by the softmax of their attention; an image's are the mean over scales.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "trainer/data/settings/view_plan.h"

namespace frag::trainer {

// A linear layer: its outputs are weight x features + bias.
struct LinearHead {
  std::vector<float> weight;  // [outputs, features] row by row
  std::vector<float> bias;    // [outputs]

  // Appends to `outputs` the layer's outputs for each row of `features`.
  void apply(std::span<const float> features, std::vector<float>& outputs) const;
};

// Ilse, Tomczak and Welling, "Attention-based deep multiple instance learning", 2018. A view's
// attention is score . (tanh(content(features)) * sigmoid(gate(features))).
struct GatedAttention {
  LinearHead content, gate;  // [width, features] and [width]
  std::vector<float> score;  // [width]; empty: all views have the attention 0
};

// The classification head of one scale: a layer for each view's logits, and optional attention.
struct ViewHead {
  LinearHead classes;
  GatedAttention attention = {};
};

// The logits and the attention that a head gives to each view.
struct ViewOutputs {
  std::vector<float> logits;     // [views, classes] row by row
  std::vector<float> attention;  // [views]

  void append(const ViewOutputs& more);
};

// Returns each view's logits and attention. `features` is [views, features], row by row.
ViewOutputs apply_head(const ViewHead& head, std::span<const float> features);

// Returns each view's weight in its scale's logits: the softmax of the attention.
std::vector<float> view_shares(const ViewOutputs& outputs);

// Whether the first scale is so confident that no other is needed. False without a `shortcut`.
bool takes_shortcut(const ViewOutputs& first, const std::optional<Shortcut>& shortcut);

// Returns the logits of an image or group: the mean over the scales of their views' weighted
// logits. Every scale must have a view, unless the first one takes the shortcut and decides alone.
std::vector<float> pooled_logits(std::span<const ViewOutputs> scales,
                                 const std::optional<Shortcut>& shortcut = {});

}  // namespace frag::trainer
