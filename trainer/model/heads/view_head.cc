// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/heads/view_head.h"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace frag::trainer {
namespace {

float output_of(const LinearHead& layer, std::size_t row, std::span<const float> features) {
  return std::transform_reduce(features.begin(), features.end(),
                               layer.weight.data() + row * features.size(), layer.bias[row]);
}

float attention_of(const GatedAttention& attention, std::span<const float> features) {
  float sum = 0;
  for (std::size_t i = 0; i < attention.score.size(); ++i) {
    sum += attention.score[i] * std::tanh(output_of(attention.content, i, features)) /
           (1 + std::exp(-output_of(attention.gate, i, features)));
  }
  return sum;
}

}  // namespace

void ViewOutputs::append(const ViewOutputs& more) {
  logits.insert(logits.end(), more.logits.begin(), more.logits.end());
  attention.insert(attention.end(), more.attention.begin(), more.attention.end());
}

void LinearHead::apply(std::span<const float> features, std::vector<float>& outputs) const {
  const std::size_t width = weight.size() / bias.size();
  for (; !features.empty(); features = features.subspan(width)) {
    for (std::size_t c = 0; c < bias.size(); ++c)
      outputs.push_back(output_of(*this, c, features.first(width)));
  }
}

ViewOutputs apply_head(const ViewHead& head, std::span<const float> features) {
  const std::size_t width = head.classes.weight.size() / head.classes.bias.size();
  ViewOutputs outputs;
  head.classes.apply(features, outputs.logits);
  for (; !features.empty(); features = features.subspan(width))
    outputs.attention.push_back(attention_of(head.attention, features.first(width)));
  return outputs;
}

std::vector<float> view_shares(const ViewOutputs& outputs) {
  std::vector<float> shares = outputs.attention;
  const float largest = *std::ranges::max_element(shares);
  for (float& share : shares) share = std::exp(share - largest);
  const double sum = std::accumulate(shares.begin(), shares.end(), 0.0);
  for (float& share : shares) share = static_cast<float>(share / sum);
  return shares;
}

bool takes_shortcut(const ViewOutputs& first, const std::optional<Shortcut>& shortcut) {
  if (!shortcut) return false;
  const std::vector<float> logits = pooled_logits({&first, 1});
  const float largest = std::ranges::max(logits);
  double sum = 0;
  for (const float logit : logits) sum += std::exp(shortcut->factor * (logit - largest));
  return sum * shortcut->probability <= 1;
}

std::vector<float> pooled_logits(std::span<const ViewOutputs> scales,
                                 const std::optional<Shortcut>& shortcut) {
  if (takes_shortcut(scales.front(), shortcut)) {
    std::vector<float> alone = pooled_logits(scales.first(1));
    for (float& logit : alone) logit *= static_cast<float>(shortcut->factor);
    return alone;
  }
  std::vector<float> pooled(scales.front().logits.size() / scales.front().attention.size());
  for (const ViewOutputs& scale : scales) {
    const std::vector<float> shares = view_shares(scale);
    for (std::size_t i = 0; i < scale.logits.size(); ++i) {
      pooled[i % pooled.size()] +=
          shares[i / pooled.size()] * scale.logits[i] / static_cast<float>(scales.size());
    }
  }
  return pooled;
}

}  // namespace frag::trainer
