// SPDX-License-Identifier: Apache-2.0
//
// Exports a models::Program as a TorchScript file.
#pragma once

#include <optional>

#include "trainer/nn/models/script_body.h"

namespace frag::trainer {

struct ProgramScript {
  std::string file;                 // the bytes; forward() gives a tensor, or a tuple of several
  std::vector<at::Tensor> answers;  // the outputs of the saved file for the example
};

// Exports `program`, and runs the file on `example`. Absent if this build lacks TorchScript.
std::optional<ProgramScript> script_of_program(const models::Program& program,
                                               const at::Tensor& example);

}  // namespace frag::trainer
