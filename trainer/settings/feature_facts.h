// SPDX-License-Identifier: Apache-2.0
//
// What a model card contributes to the identity of kept features.
#pragma once

#include "trainer/settings/model_card.h"

namespace frag::trainer {

// All that decides the features of a network, apart from its weights and the pixels.
inline Json facts_of_features(const ModelCard& card, bool mixed) {
  Json facts{{"model", card.model},
             {"input", card.input},
             {"channels", card.channels},
             {"bits", card.bits},
             {"mean", card.mean},
             {"std", card.deviation},
             {"precision", mixed ? "mixed" : "full"}};
  if (card.norm_epsilon) facts["norm_epsilon"] = *card.norm_epsilon;
  if (card.model == kTransformer) facts["transformer"] = to_json(card.transformer);
  return facts;
}

}  // namespace frag::trainer
