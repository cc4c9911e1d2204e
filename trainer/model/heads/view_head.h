// SPDX-License-Identifier: Apache-2.0
//
// What turns the features of an image's views into logits. Values and pure functions.
//
// A scale's logits are the mean of those of its views, weighted by the softmax of their attention.
// An image's logits are the mean over its scales.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "trainer/data/settings/view_plan.h"

namespace frag::trainer {

// Its outputs are weight x features + bias.
struct LinearHead {
  std::vector<float> weight;  // [outputs, features] row by row
  std::vector<float> bias;    // [outputs]

  // `features` has whole rows; appends the outputs for each.
  void apply(std::span<const float> features, std::vector<float>& outputs) const;
};

// Ilse, Tomczak and Welling, "Attention-based deep multiple instance learning", 2018. A view's
// attention is score . (tanh(content(features)) * sigmoid(gate(features))).
struct GatedAttention {
  LinearHead content, gate;  // [width, features] and [width]
  std::vector<float> score;  // [width]; empty: all views have the attention 0
};

// The head of one scale.
struct ViewHead {
  LinearHead classes;
  GatedAttention attention = {};
};

// What a head makes of each view.
struct ViewOutputs {
  std::vector<float> logits;     // [views, classes] row by row
  std::vector<float> attention;  // [views]

  void append(const ViewOutputs& more);
};

// `features` is [views, features] row by row.
ViewOutputs apply_head(const ViewHead& head, std::span<const float> features);

// The share of each view in its scale's logits; they sum to 1.
std::vector<float> view_shares(const ViewOutputs& outputs);

// Whether the outputs of the first scale are the image's answer.
bool takes_shortcut(const ViewOutputs& first, const std::optional<Shortcut>& shortcut);

// The logits of an image or group, from the outputs of each scale. Every scale has a view, unless
// the first one takes the shortcut.
std::vector<float> pooled_logits(std::span<const ViewOutputs> scales,
                                 const std::optional<Shortcut>& shortcut = {});

}  // namespace frag::trainer
