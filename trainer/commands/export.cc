// SPDX-License-Identifier: Apache-2.0
#include <cstdio>
#include <memory>
#include <optional>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/weights/optimiser_tensors.h"
#include "trainer/commands/commands.h"
#include "trainer/network/network.h"
#include "trainer/runs/run_folder.h"

namespace frag::trainer {
namespace {

struct ExportArguments {
  std::string weights;
  std::string form;
  std::string output;
  bool forget_sources = false;
};

void run(const ExportArguments& arguments) {
  use_compute(1);
  const std::optional<ModuleFile> module = load_module(arguments.weights);
  const auto weights =
      rounds::trained_network(rounds::read_weights(load_weights(arguments.weights)));
  ModelCard card = model_card_from_json(weights.layout.card, arguments.weights);
  if (arguments.forget_sources) {
    card.seen = {};
    card.sources = {};
  }
  const Network network(card, weights, arguments.weights, module ? &*module : nullptr);
  const std::string file = arguments.form == kTorchScript ? network.torchscript()
                           : arguments.form == "onnx"     ? network.onnx()
                                                          : network.weights();
  write_file_atomic(arguments.output, file);
  // After /dev/stdout, the line would become part of the file.
  if (!std::filesystem::is_regular_file(std::filesystem::symlink_status(arguments.output))) return;
  std::printf("%s: %s, %s, input %lldx%lld px, %s, %s\n", arguments.output.c_str(),
              card.model.c_str(),
              card.channels == 1   ? "grey"
              : card.channels == 3 ? "colour"
                                   : "multichannel",
              static_cast<long long>(card.input), static_cast<long long>(card.input),
              join(card.classes, ", ").c_str(), format_bytes(file.size()).c_str());
  if (arguments.form == "onnx") std::printf("resize fragments by %s\n", kResizing);
}

}  // namespace

void add_export(cli::Command& program) {
  cli::Command& command =
      add_learning_command(program, "export", "fragtrain export run --to onnx -o gels.onnx");
  const auto arguments = std::make_shared<ExportArguments>();
  add_weights(command, arguments->weights);
  command
      .option("--to", arguments->form,
              "torchscript: a module for torch.jit.load, with normalisation and class names "
              "included; onnx: the same for OpenCV and ONNX Runtime; safetensors: the weights with "
              "the model card")
      .value_name("FORM")
      .choices({kTorchScript, "onnx", "safetensors"})
      .required();
  command.option("-o,--output", arguments->output, "File to write").value_name("FILE").required();
  command.flag("--forget-sources", arguments->forget_sources,
               "Leave out the digests by which eval recognises training images");
  set_action(command, [arguments] { run(*arguments); });
}

}  // namespace frag::trainer
