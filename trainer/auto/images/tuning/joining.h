// SPDX-License-Identifier: Apache-2.0
//
// Joins the answers of a trained network with those of the heads. Pure functions.
#pragma once

#include <span>
#include <vector>

#include "trainer/model/heads/bags.h"

namespace frag::trainer {

// For the same items, [items, classes] each; neither has seen these items.
struct TwoAnswers {
  std::vector<float> of_heads;    // probabilities
  std::vector<float> of_network;  // logits; it has learned the classes as frequent as they count
  std::vector<float> rarities;    // per class, as rarities_in() gives them for its training
};

// Per class, the logarithm of how many times rarer it is in those rows than the most frequent one.
std::vector<float> rarities_in(const Labels& labels, const ItemRows& rows);

// The joint logits are heads * (logits of the heads) + network * (logits of the network) + rarity *
// (that of the class). The last term is a logit adjustment (Menon et al. 2021): a network that has
// seen the few images of a rare class many times recognises fewer new ones.
struct Joining {
  float heads = 1, network = 0, rarity = 0;
  std::size_t classes = 2;

  // Of the items that it was fitted to, which count as Labels::weights() says.
  double accuracy = 0, accuracy_of_heads = 0;
  bool is_better = false;          // its loss is lower by a standard error over groups
  double accuracy_of_network = 0;  // always balanced

  std::vector<float> probabilities(const TwoAnswers& answers) const;
};

// `answers` and `groups` are those of `rows`.
Joining fit_joining(const TwoAnswers& answers, const Labels& labels, const ItemRows& rows,
                    std::span<const std::uint32_t> groups);

// The probabilities of those rows. Each of their `parts` gets them from a joining that was fitted
// to the others, or from the heads if that is not better.
std::vector<float> cross_fit_joining(const TwoAnswers& answers, const Labels& labels,
                                     const ItemRows& rows, const std::vector<std::uint32_t>& groups,
                                     std::span<const std::uint32_t> parts);

}  // namespace frag::trainer
