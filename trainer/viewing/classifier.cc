// SPDX-License-Identifier: Apache-2.0
#include "trainer/viewing/classifier.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "trainer/network/view_tensors.h"

namespace frag::trainer {
namespace {

// Calls visit(tensor, numbers) for all tensors of the heads, which may be const.
template <class Heads, class Visit>
void for_each_tensor(const Network& network, Heads& heads, const Visit& visit) {
  const ModelCard& card = network.card();
  for (std::size_t i = 0; i < heads.size(); ++i) {
    const std::string scale = kViewTensors + std::to_string(i) + ".";
    const auto visit_layer = [&](const std::string& name, auto& layer, std::int64_t outputs) {
      visit({.name = scale + name + ".weight", .shape = {outputs, network.feature_count()}},
            layer.weight);
      visit({.name = scale + name + ".bias", .shape = {outputs}}, layer.bias);
    };
    visit_layer("classes", heads[i].classes, std::ssize(card.classes));
    const std::int64_t width = card.views.scales[i].attention;
    if (width == 0) continue;
    visit_layer("content", heads[i].attention.content, width);
    visit_layer("gate", heads[i].attention.gate, width);
    visit({.name = scale + "score", .shape = {width}}, heads[i].attention.score);
  }
}

}  // namespace

std::string Classifier::weights(const Json& verdict) const {
  rounds::ModelWeights all = network.numbers();
  if (!verdict.is_null()) all.layout.card["verdict"] = verdict;
  for_each_tensor(network, heads,
                  [&](const rounds::TensorInfo& tensor, const std::vector<float>& numbers) {
                    all.layout.tensors.push_back(tensor);
                    all.numbers.push_back({.floats = numbers, .integers = {}});
                  });
  return rounds::write_weights(all);
}

Classifier classifier_of(ModelCard card, rounds::ModelWeights weights, const std::string& what,
                         const ModuleFile* module) {
  std::vector<ViewHead> heads(card.views.scales.size());
  if (heads.empty()) return {Network(std::move(card), weights, what, module)};
  const rounds::ModelWeights stored = take_view_heads(weights);
  Network network(std::move(card), weights, what, module);
  for_each_tensor(network, heads, [&](const rounds::TensorInfo& tensor, std::vector<float>& to) {
    const rounds::TensorInfo* found = stored.layout.find(tensor.name);
    if (found != nullptr && found->shape == tensor.shape && found->dtype == tensor.dtype)
      to = stored.of(*found).floats;
    if (to.empty() || !std::ranges::all_of(to, [](float one) { return std::isfinite(one); })) {
      throw Error(Errc::bad_input, what + ": the tensor " + tensor.name + " must hold " +
                                       rounds::shape_text(tensor.shape) + " finite numbers");
    }
  });
  return {std::move(network), std::move(heads)};
}

}  // namespace frag::trainer
