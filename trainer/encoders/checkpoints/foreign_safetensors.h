// SPDX-License-Identifier: Apache-2.0
//
// Reads safetensors files of other programs, which have more types of numbers than ours.
//
// Pure functions; any thread.
#pragma once

#include <optional>
#include <string_view>

#include "libfrag/weights/model_weights.h"

namespace frag::trainer {

// Absent if the file has our metadata, or no header. Converts and throws as weights_of() does.
std::optional<rounds::ModelWeights> read_foreign_safetensors(std::string_view file);

}  // namespace frag::trainer
