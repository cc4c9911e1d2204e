// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/export/program_script.h"

#include <torch/csrc/jit/runtime/graph_executor.h>
#include <torch/csrc/jit/serialization/import.h>

#include <sstream>

#include "trainer/nn/models/script_writer.h"

namespace frag::trainer {

std::optional<ProgramScript> script_of_program(const models::Program& program,
                                               const at::Tensor& example) {
  std::stringstream file;
  models::ScriptWriter(std::make_shared<torch::jit::CompilationUnit>()).write(program).save(file);
  ProgramScript script{file.str(), {}};
  const torch::jit::GraphOptimizerEnabledGuard runs_once(false);
  const c10::IValue answer = torch::jit::load(file).forward({example});
  if (answer.isTensor()) {
    script.answers = {answer.toTensor()};
  } else {
    for (const c10::IValue& one : answer.toTupleRef().elements())
      script.answers.push_back(one.toTensor());
  }
  return script;
}

}  // namespace frag::trainer
