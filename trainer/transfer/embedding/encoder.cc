// SPDX-License-Identifier: Apache-2.0
#include "trainer/transfer/embedding/encoder.h"

#include <utility>

namespace frag::trainer {

Pretrained read_encoder(const EncoderRequest& request) {
  Pretrained pretrained = read_pretrained(request.from, request.pooling);
  if (request.joins_mean && request.pooling.empty() && pretrained.transformer && !pretrained.card)
    pretrained.transformer->pooling = TokenPooling::class_and_mean;
  return pretrained;
}

Encoder::Encoder(const EncoderRequest& request, const Catalog& catalog)
    : Encoder(request, read_encoder(request), catalog) {}

Encoder::Encoder(EncoderRequest request, Pretrained pretrained, const Catalog& catalog)
    : request_(std::move(request)),
      pretrained_(std::move(pretrained)),
      model_(model_of(pretrained_, request_.model)),
      shape_(natural_shape(catalog, request_.input.value_or(input_of(pretrained_, model_)))) {}

Network Encoder::network(ModelCard card, std::uint64_t seed) const {
  Network network = network_from(pretrained_, std::move(card), seed);
  if (network.feature_count() == 0)
    throw Error(Errc::usage, model_ + " does not have one last linear layer");
  network.set_precision(network.pack(request_.precision));
  return network;
}

FeatureHome Encoder::home(const Network& network) const {
  const ModelCard& card = network.card();
  Json facts = facts_of_features(card, card.precision);
  facts["weights"] = pretrained_.digest;
  facts["std_of_weights"] = pretrained_.deviation;  // a grey network's first layer depends on each
  return {request_.features, facts, request_.from,
          home_of_layers(network, card.precision, "").facts};
}

}  // namespace frag::trainer
