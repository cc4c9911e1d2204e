// SPDX-License-Identifier: Apache-2.0
//
// Blends the predictions of the fine-tuned network with those of the heads. Pure functions.
#pragma once

#include <span>
#include <vector>

#include "trainer/model/heads/bags.h"

namespace frag::trainer {

// The predictions of two models for the same held-out items, each [items, classes].
struct TwoAnswers {
  std::vector<float> of_heads;    // probabilities
  std::vector<float> of_network;  // logits; trained with the classes weighted as in Labels
  std::vector<float> rarities;    // per class: rarities_in() of the network's training rows
};

// Per class, the logarithm of how many times rarer it is in `rows` than the most frequent class.
std::vector<float> rarities_in(const Labels& labels, const ItemRows& rows);

// The joint logits are heads * (logits of the heads) + network * (logits of the network) + rarity *
// (that of the class). The last term is a logit adjustment (Menon et al. 2021): a network that has
// seen the few images of a rare class many times recognises fewer new ones.
struct Joining {
  float heads = 1, network = 0, rarity = 0;
  std::size_t classes = 2;

  // The blend's accuracy and the heads', on the items of the fit, weighted by Labels::weights().
  double accuracy = 0, accuracy_of_heads = 0;
  bool is_better = false;          // the blend's loss beats the heads' by a standard error
  double accuracy_of_network = 0;  // of the network alone; always balanced

  std::vector<float> probabilities(const TwoAnswers& answers) const;
};

// Fits the weights of the blend with the least cross entropy. `answers` and `groups` follow `rows`.
Joining fit_joining(const TwoAnswers& answers, const Labels& labels, const ItemRows& rows,
                    std::span<const std::uint32_t> groups);

// Cross-validates the blend, and returns the probabilities of `rows`. Each of their `parts` is
// predicted by a blend fitted to the others, or by the heads alone if that blend is no better.
std::vector<float> cross_fit_joining(const TwoAnswers& answers, const Labels& labels,
                                     const ItemRows& rows, const std::vector<std::uint32_t>& groups,
                                     std::span<const std::uint32_t> parts);

}  // namespace frag::trainer
