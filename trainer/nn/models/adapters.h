// SPDX-License-Identifier: Apache-2.0
//
// The low-rank adapters of a whole network (libfrag/weights/adapters.h).
#pragma once

#include <optional>
#include <set>
#include <string>

#include "libfrag/weights/adapters.h"
#include "trainer/nn/models/layer.h"

namespace frag::models {

// For the linear layers in the blocks of a transformer, from that stage on. Empty for other models.
rounds::Adapters adapters_for(const Model& model, std::int64_t first_stage, std::int64_t rank);

// Returns the name of a layer that the model lacks or that has an adapter already; empty if all got
// theirs.
std::string add_adapters(Model& model, const rounds::Adapters& adapters);

rounds::Adapters adapters_of(const Model& model);

// Makes the steps of a training with adapters on the processor faster, with products of that type.
// Nullopt undoes that, and must precede any other use of the model.
void pack_for_tuning(Model& model, std::optional<at::ScalarType> type);

// With adapters, all parameters but those and the head; otherwise none.
std::set<std::string> fixed_parameters(const Model& model);

}  // namespace frag::models
