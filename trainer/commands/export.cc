// SPDX-License-Identifier: Apache-2.0
#include <cstdio>
#include <filesystem>
#include <memory>

#include "trainer/commands/commands.h"

namespace frag::trainer {
namespace {

struct ExportArguments {
  ModelArguments model{.threads = 1, .device = "cpu"};
  std::string file;
  ExportOptions options;
};

void run(const ExportArguments& arguments) {
  const std::string lines = arguments.model.open().export_to(arguments.file, arguments.options);
  // After /dev/stdout, the lines would become part of the file.
  if (std::filesystem::is_regular_file(std::filesystem::symlink_status(arguments.file)))
    std::fputs(lines.c_str(), stdout);
}

}  // namespace

void add_export_options(cli::Command& command, std::string& file, ExportOptions& options) {
  command
      .option("--to", options.form,
              "torchscript: a module for torch.jit.load, with normalisation and class names "
              "included; onnx: the same for OpenCV and ONNX Runtime; safetensors: the weights with "
              "the model card")
      .value_name("FORM")
      .choices({"torchscript", "onnx", "safetensors"})
      .required();
  command.option("-o,--output", file, "File to write").value_name("FILE").required();
  command.flag("--forget-sources", options.forget_sources,
               "Leave out the digests by which eval recognises training images, and the summary "
               "of their features");
}

void add_export(cli::Command& program) {
  cli::Command& command =
      cli::add_trainer_command(program, "export", "fragtrain export run --to onnx -o gels.onnx");
  const auto arguments = std::make_shared<ExportArguments>();
  add_weights(command, arguments->model.weights);
  add_export_options(command, arguments->file, arguments->options);
  set_action(command, [arguments] { run(*arguments); });
}

}  // namespace frag::trainer
