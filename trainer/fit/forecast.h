// SPDX-License-Identifier: Apache-2.0
//
// What a training will do and how long it will take, for the user.
#pragma once

#include <string>

#include "trainer/data/settings/model_card.h"
#include "trainer/data/settings/module_file.h"
#include "trainer/data/settings/train_settings.h"

namespace frag::trainer {

// Summarises a training, as in "vit from NAME at 98 px, adapters of rank 8, adamw at 0.0005,
// augmented by turns". `from` names the first weights, and may be empty.
std::string describe_training(const ModelCard& card, const std::string& from,
                              const TrainSpec& spec);

// The seconds that this process takes to train on one fragment. Times a few steps of the network in
// `weights` (safetensors), because a table of costs knows neither this processor nor a GPU.
double seconds_of_fragment(const std::string& weights, TrainSettings settings,
                           const ModuleFile* module);

}  // namespace frag::trainer
