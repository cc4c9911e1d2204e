// SPDX-License-Identifier: Apache-2.0
//
// The content of any weights file: a network and, if its card has views, a head for each scale.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libfrag/weights/model_weights.h"
#include "trainer/model/heads/familiarity.h"
#include "trainer/model/heads/view_head.h"
#include "trainer/nn/network.h"

namespace frag::trainer {

struct FragmentAnswers {
  std::vector<float> probabilities;  // [fragments, classes]
  std::vector<double> unfamiliar;    // per fragment; empty without a Familiarity
};

struct Classifier {
  // With views, its own last layer is that of the first scale.
  Network network;
  std::vector<ViewHead> heads = {};  // in the order of the card's scales
  // Of a fragment's features, or of the encoder's mean features of each scale that it always sees,
  // joined. If it is absent, the card's textures tell what is unfamiliar.
  std::optional<Familiarity> familiarity = {};
  std::optional<Network> trained = {};  // of the last scale, if that has a network of its own

  const ModelCard& card() const { return network.card(); }

  // As Network::pack(), for both networks.
  Precision pack(std::optional<Precision> precision);

  // Whose features the head of that scale takes.
  const Network& network_of(std::size_t scale) const {
    return scale < card().views.encoded() ? network : *trained;
  }
  // Only without views. `symmetries` are the `views` of Network::probabilities().
  FragmentAnswers classify(const FragmentSet& set, int symmetries);

  // A complete safetensors file. `verdict` is for the card, unless it is null.
  std::string weights(const Json& verdict = {}) const;
};

// `card` is that of `weights`, or a copy with fewer records. Errors as Network's constructors.
Classifier classifier_of(ModelCard card, rounds::ModelWeights weights, const std::string& what,
                         const ModuleFile* module = nullptr);

}  // namespace frag::trainer
