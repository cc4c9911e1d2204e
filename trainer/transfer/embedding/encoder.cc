// SPDX-License-Identifier: Apache-2.0
#include "trainer/transfer/embedding/encoder.h"

#include <utility>

namespace frag::trainer {

Encoder::Encoder(EncoderRequest request, const Catalog& catalog)
    : request_(std::move(request)),
      pretrained_(read_pretrained(request_.from, request_.pooling)),
      model_(model_of(pretrained_, request_.model)),
      shape_(natural_shape(catalog, request_.input.value_or(input_of(pretrained_, model_)))) {}

Network Encoder::network(ModelCard card, std::uint64_t seed) const {
  Network network = network_from(pretrained_, std::move(card), seed);
  if (network.feature_count() == 0)
    throw Error(Errc::usage, model_ + " does not have one last linear layer");
  network.set_mixed_precision(network.pack(request_.precision) == Precision::mixed);
  return network;
}

EncoderFolder Encoder::folder(const Network& network) const {
  const ModelCard& card = network.card();
  Json facts{{"weights", pretrained_.digest},
             {"model", card.model},
             {"input", card.input},
             {"channels", card.channels},
             {"bits", card.bits},
             {"mean", card.mean},
             {"std", card.deviation},
             // A grey network's first layer depends on each of these.
             {"std_of_weights", pretrained_.deviation},
             {"precision", card.mixed_precision ? "mixed" : "full"}};
  if (card.norm_epsilon) facts["norm_epsilon"] = *card.norm_epsilon;
  if (card.model == kTransformer) facts["transformer"] = to_json(card.transformer);
  const std::filesystem::path root = request_.features;
  return EncoderFolder::create(root.empty() ? usual_features_folder() : root, facts,
                               network.feature_count(), request_.from);
}

}  // namespace frag::trainer
