// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/training/tuning.h"

#include <cmath>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "trainer/nn/models/adapters.h"
#include "trainer/nn/models/unet_shape.h"

namespace frag::trainer {

Tuning::Tuning(const models::Model& model, const ModelCard& card, const TrainSettings& settings)
    : frozen_(models::fixed_parameters(model)), keep_statistics_(settings.keep_statistics) {
  if (frozen_.empty() != (settings.adapters == 0))
    throw Error(Errc::bad_input, "either the weights or the settings have adapters, but not both");
  if (settings.freeze == 0 && settings.layer_decay == 1 && settings.head_rate == 1) return;
  const std::vector<models::Stage> stages = model.stages();
  if (stages.empty()) {
    throw Error(Errc::usage,
                "layers of a TorchScript module cannot be frozen, slowed down or sped up: their "
                "order is unknown; leave out freeze, layer_decay and head_rate");
  }
  std::set<std::string> head = models::head_parameters(model);
  for (const std::string& name : stages.back().parameters) {
    if (name.starts_with(models::kDecoder)) head.insert(name);
  }
  const auto count = static_cast<std::int64_t>(stages.size());
  if (settings.freeze >= count) {
    std::vector<std::string> names;
    for (const models::Stage& stage : stages) names.push_back(stage.name);
    throw Error(Errc::usage, card.model + " has " + count_of(stages.size(), "stage") + " (" +
                                 join(names, ", ") + "), so at most " + std::to_string(count - 1) +
                                 " can be frozen");
  }
  for (std::int64_t i = 0; i < count; ++i) {
    for (const std::string& name : stages[static_cast<std::size_t>(i)].parameters) {
      rates_[name] = std::pow(settings.layer_decay, count - 1 - i) *
                     (head.contains(name) ? settings.head_rate : 1);
      const bool frozen = i < settings.freeze || settings.freeze == kBackbone;
      if (frozen && !head.contains(name)) frozen_.insert(name);
    }
  }
}

void Tuning::begin(models::Model& model) const {
  model.train();
  for (auto& item : model.named_parameters())
    item.value().set_requires_grad(!frozen_.contains(item.key()));
  for (const auto& module : model.modules()) {
    const auto own = module->parameters(false);
    const bool frozen = !own.empty() && !own.front().requires_grad();
    if (frozen || (keep_statistics_ && module->named_buffers(false).contains("running_mean")))
      module->eval();
  }
}

}  // namespace frag::trainer
