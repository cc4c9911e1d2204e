// SPDX-License-Identifier: Apache-2.0
//
// A pretrained network as a function from fragments to features, and the folder that keeps them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "trainer/encoders/embedding/feature_keeper.h"
#include "trainer/encoders/pretrained.h"

namespace frag::trainer {

struct EncoderRequest {
  std::string from;                        // weights, as read_pretrained takes them
  std::optional<std::string> model = {};   // default: that of the weights
  std::optional<std::int64_t> input = {};  // pixels; default: that of the weights, or the model's
  std::string pooling = {};                // default: that of the weights
  Precision precision = Precision::automatic;
  std::string features = {};  // folder; default: default_features_folder()
  bool joins_mean = false;    // published transformers default to TokenPooling::class_and_mean
  std::string depths = {};    // as named_depths() takes them; empty: the default of the command
};

// Parses depths for Network::set_depths(): a list such as "3,6,9,12", or "usual" for the network's
// defaults. "none" or "" give none, for the model's own features. Errc::usage for any other text.
std::vector<std::int64_t> named_depths(const std::string& text, const Network& network);

// Reads the requested weights. Errors as read_pretrained; Errc::usage for both pooling and depths.
Pretrained read_encoder(const EncoderRequest& request);

// Pretrained weights, with the model and the input shape that are chosen for a dataset.
class Encoder {
 public:
  // Errors as read_pretrained and model_of.
  Encoder(const EncoderRequest& request, const Catalog& catalog);
  Encoder(EncoderRequest request, Pretrained pretrained, const Catalog& catalog);

  const EncoderRequest& request() const { return request_; }
  const Pretrained& pretrained() const { return pretrained_; }
  const std::string& model() const { return model_; }
  InputShape shape() const { return shape_; }

  // Builds the packed network for inference, with a last layer of zeros. Its card states the
  // precision and the depths. Errc::usage if the model lacks features or the requested depths.
  Network network(ModelCard card) const;

  // Where the features of `network` are stored, by its weights file. The twin is home_of_layers().
  FeatureHome home(const Network& network) const;

 private:
  const EncoderRequest request_;
  const Pretrained pretrained_;
  const std::string model_;
  const InputShape shape_;
};

}  // namespace frag::trainer
