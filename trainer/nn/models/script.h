// SPDX-License-Identifier: Apache-2.0
//
// Any TorchScript module (written by Python's torch.jit.save) as a model: pixels in, logits out.
#pragma once

#include <memory>
#include <string>

#include "trainer/nn/models/model.h"

namespace frag::models {

// Loads a module from a file's bytes, with its weights and its own names for parameters and
// buffers. Throws std::invalid_argument, with a message that can follow the file's name, if the
// bytes are not a module, have nothing to train, hold numbers other than 32-bit floats and 64-bit
// counters, or do not turn [2, channels, input, input] into [2, classes] floats.
std::shared_ptr<Model> load_script(const std::string& bytes, const Shape& shape);

}  // namespace frag::models
