// SPDX-License-Identifier: Apache-2.0
//
// Which parameters of a network learn, and how fast: transfer learning keeps or slows down the
// layers that have learned on other images. Only for files that compute.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "trainer/data/settings/model_card.h"
#include "trainer/data/settings/train_settings.h"
#include "trainer/nn/models/model.h"

namespace frag::trainer {

class Tuning {
 public:
  // Throws Errc::usage if the network has fewer stages than should be frozen, or is a TorchScript
  // module, whose stages are unknown.
  Tuning(const models::Model& model, const ModelCard& card, const TrainSettings& settings);

  // Puts the model into training mode. Frozen layers need no gradients, and their batch norms keep
  // their statistics.
  void begin(models::Model& model) const;

  // The share of the learning rate that each parameter takes. Empty: 1 for all.
  const std::map<std::string, double>& rates() const { return rates_; }

 private:
  std::set<std::string> frozen_;  // parameters
  bool keep_statistics_;
  std::map<std::string, double> rates_;
};

}  // namespace frag::trainer
