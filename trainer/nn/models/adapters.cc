// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/models/adapters.h"

#include <algorithm>
#include <map>

#include "trainer/nn/models/layers.h"
#include "trainer/nn/models/model.h"
#include "trainer/nn/models/transformer_block.h"

namespace frag::models {
namespace {

std::map<std::string, Weighted*> linear_layers_of_blocks(const Model& model) {
  std::map<std::string, Weighted*> layers;
  for (const auto& item : model.named_modules("", false)) {
    auto* const layer = dynamic_cast<Weighted*>(item.value().get());
    if (layer != nullptr && layer->is_linear() && item.key().starts_with("blocks."))
      layers[item.key()] = layer;
  }
  return layers;
}

}  // namespace

rounds::Adapters adapters_for(const Model& model, std::int64_t first_stage, std::int64_t rank) {
  const std::vector<Stage> stages = model.stages();
  rounds::Adapters adapters;
  for (const auto& [name, layer] : linear_layers_of_blocks(model)) {
    for (auto i = static_cast<std::size_t>(first_stage); i < stages.size(); ++i) {
      if (name.starts_with(stages[i].name + ".")) adapters[name] = rank;
    }
  }
  return adapters;
}

std::string add_adapters(Model& model, const rounds::Adapters& adapters) {
  const std::map<std::string, Weighted*> layers = linear_layers_of_blocks(model);
  for (const auto& [name, rank] : adapters) {
    const auto found = layers.find(name);
    if (found == layers.end() || found->second->down.defined()) return name;
    found->second->adapt(rank);
  }
  return {};
}

rounds::Adapters adapters_of(const Model& model) {
  rounds::Adapters adapters;
  for (const auto& [name, layer] : linear_layers_of_blocks(model)) {
    if (layer->down.defined()) adapters[name] = layer->down.size(0);
  }
  return adapters;
}

void pack_for_tuning(Model& model, std::optional<at::ScalarType> type) {
  bool learns = false;  // this block or one before it
  for (const auto& module : model.modules(false)) {
    auto* const block = dynamic_cast<TransformerBlock*>(module.get());
    if (block == nullptr) continue;
    const auto needs_gradient = [](const at::Tensor& one) { return one.requires_grad(); };
    const bool own = std::ranges::any_of(block->parameters(), needs_gradient);
    block->pack_for_tuning(own || !learns ? type : std::nullopt);
    learns = learns || own;
  }
}

std::set<std::string> fixed_parameters(const Model& model) {
  std::set<std::string> fixed;
  if (adapters_of(model).empty()) return fixed;
  const std::set<std::string> head = head_parameters(model);
  for (const auto& item : model.named_parameters()) {
    const std::string& name = item.key();
    if (!name.ends_with(rounds::kAdapterDown) && !name.ends_with(rounds::kAdapterUp) &&
        !head.contains(name))
      fixed.insert(name);
  }
  return fixed;
}

}  // namespace frag::models
