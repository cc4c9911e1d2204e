// SPDX-License-Identifier: Apache-2.0
//
// Reads safetensors files of other programs, which have more data types than ours. Any thread.
#pragma once

#include <optional>
#include <string_view>

#include "libfrag/weights/model_weights.h"

namespace frag::trainer {

// Parses the bytes of another program's safetensors file, with the conversions and errors of
// weights_of(). nullopt if the file has libfrag's metadata or no safetensors header.
std::optional<rounds::ModelWeights> read_foreign_safetensors(std::string_view file);

}  // namespace frag::trainer
