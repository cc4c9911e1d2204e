// SPDX-License-Identifier: Apache-2.0
//
// A whole program as a TorchScript file.
#pragma once

#include <optional>

#include "trainer/nn/models/script_body.h"

namespace frag::trainer {

struct ProgramScript {
  std::string file;                 // its forward() gives a tensor, or a tuple of several
  std::vector<at::Tensor> answers;  // of that file, for the example
};

// nullopt if this build has no TorchScript.
std::optional<ProgramScript> script_of_program(const models::Program& program,
                                               const at::Tensor& example);

}  // namespace frag::trainer
