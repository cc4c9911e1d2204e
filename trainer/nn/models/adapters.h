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

// Lists adapters of `rank` for the linear layers of a transformer's blocks from `first_stage` on.
// Empty for other models.
rounds::Adapters adapters_for(const Model& model, std::int64_t first_stage, std::int64_t rank);

// Adds `adapters`. Returns "", or the name of the first layer that is absent or has one already.
std::string add_adapters(Model& model, const rounds::Adapters& adapters);

rounds::Adapters adapters_of(const Model& model);

// Packs the frozen weights to multiply in `type`, which speeds up training adapters on the CPU.
// Nullopt undoes that, and must precede any other use of the model.
void pack_for_tuning(Model& model, std::optional<at::ScalarType> type);

// The names of the frozen parameters: all but the adapters and the head; none without adapters.
std::set<std::string> fixed_parameters(const Model& model);

}  // namespace frag::models
