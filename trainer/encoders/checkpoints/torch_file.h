// SPDX-License-Identifier: Apache-2.0
//
// Reads weights that torch.save() wrote (.pth, .bin), without LibTorch and without running anything
// in them. A pure function; any thread.
#pragma once

#include <string>

#include "libfrag/weights/model_weights.h"

namespace frag::trainer {

// Whether a file begins like one of torch.save(), of any version.
bool is_torch_file(std::string_view file);

// Numbers of all floating-point types become 32 bits, and integers 64. Throws Errc::bad_input with
// the reason if the file is damaged or holds no state dict.
rounds::ModelWeights read_torch_file(std::string_view file);

}  // namespace frag::trainer
