// SPDX-License-Identifier: Apache-2.0
//
// A classifier of fragments, images or groups: a network and, with views, a head for each scale.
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
  std::vector<double> unfamiliar;    // a Familiarity::distance() per fragment, or empty
};

struct Classifier {
  // The network of fragments, or with views the encoder, whose last layer is the first scale's.
  Network network;
  std::vector<ViewHead> heads = {};  // in the order of the card's scales
  // Detects out-of-distribution input from a fragment's features, or with views from the joined
  // mean features of the scales that are always encoded. If absent, the card's textures do so.
  std::optional<Familiarity> familiarity = {};
  std::optional<Network> trained = {};  // the last scale's own network, if it has one

  const ModelCard& card() const { return network.card(); }

  // Speeds up inference of `network` and `trained` by Network::pack(); returns `network`'s choice.
  Precision pack(std::optional<Precision> precision);

  // Returns the network whose features the head of `scale` takes.
  const Network& network_of(std::size_t scale) const {
    return scale < card().views.encoded() ? network : *trained;
  }
  // Classifies fragments, averaged over `symmetries` (see Network::probabilities()). Not for views.
  FragmentAnswers classify(const FragmentSet& set, int symmetries);

  // Returns the bytes of a complete safetensors file. A non-null `verdict` replaces the card's.
  std::string weights(const Json& verdict = {}) const;
};

// Builds a classifier from `weights`. `card` is their card, or a copy with fewer records; `what`
// names them in messages. Throws as Network's constructors, or Errc::usage for a model of pixels.
Classifier classifier_of(ModelCard card, rounds::ModelWeights weights, const std::string& what,
                         const ModuleFile* module = nullptr);

}  // namespace frag::trainer
