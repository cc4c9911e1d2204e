// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/export/scale_network.h"

#include <set>
#include <utility>

namespace frag::trainer {
namespace {

LinearHead stacked_layers(const ViewHead& head) {
  LinearHead all = head.classes;
  for (const LinearHead* layer : {&head.attention.content, &head.attention.gate}) {
    all.weight.insert(all.weight.end(), layer->weight.begin(), layer->weight.end());
    all.bias.insert(all.bias.end(), layer->bias.begin(), layer->bias.end());
  }
  return all;
}

rounds::ModelWeights weights_of_scale(const Network& network, std::int64_t input,
                                      const LinearHead& last) {
  const ModelCard& card = network.card();
  const std::set<std::string> head = head_tensors(card);
  rounds::ModelWeights weights = network.numbers();
  for (rounds::TensorInfo& tensor : weights.layout.tensors) {
    std::vector<float>& numbers = weights.of(tensor).floats;
    if (head.contains(tensor.name)) {
      tensor.shape[0] = std::ssize(last.bias);
      numbers = tensor.shape.size() == 1 ? last.bias : last.weight;
    } else if (card.model == kTransformer && tensor.name == "pos_embed") {
      const std::int64_t patch = card.transformer.patch, grid = input / patch;
      tensor.shape[1] = grid * grid;
      if (grid == 0) continue;  // the network refuses this input
      numbers = resized_positions(numbers, card.input / patch, grid, card.transformer.resizing);
    }
  }
  return weights;
}

}  // namespace

Network scale_network(const Classifier& classifier, std::size_t scale) {
  const LinearHead last = stacked_layers(classifier.heads[scale]);
  const Network& network = classifier.network_of(scale);
  ModelCard card = network.card();
  card.input = classifier.card().views.scales[scale].input;
  card.classes.resize(last.bias.size());
  card.temperature = 1;
  card.views = {};
  return Network(card, weights_of_scale(network, card.input, last),
                 "scale " + std::to_string(scale) + " of the views");
}

}  // namespace frag::trainer
