// SPDX-License-Identifier: Apache-2.0
#include <torch/version.h>

#include <cstdio>
#include <memory>
#include <optional>
#include <utility>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "trainer/commands/commands.h"
#include "trainer/fit/run_folder.h"
#include "trainer/model/classifier.h"
#include "trainer/model/export/export.h"

namespace frag::trainer {
namespace {

struct ExportArguments {
  std::string weights;
  std::string form;
  std::string output;
  bool forget_sources = false;
};

std::string exported(const Classifier& classifier, const std::string& form) {
  if (form == kTorchScript) return to_torchscript(classifier);
  if (form == "onnx") return to_onnx(classifier);
  return classifier.weights();
}

void note_missing_loader() {
  if (std::pair(TORCH_VERSION_MAJOR, TORCH_VERSION_MINOR) < std::pair(2, 16)) return;
  tell_note("PyTorch " + std::to_string(TORCH_VERSION_MAJOR) + "." +
            std::to_string(TORCH_VERSION_MINOR) +
            " has no torch.jit.load, so it cannot load this file in Python; use --to onnx or --to "
            "safetensors for it");
}

void print_view_inputs(const ViewPlan& plan) {
  for (std::size_t i = 0; i < plan.scales.size(); ++i) {
    const ViewScale& scale = plan.scales[i];
    std::printf("%s: %s%s, resized to %lld px\n", name_of_scale("pixels", i).c_str(),
                scale.tile == 0 ? "" : "up to ", describe(scale).c_str(),
                static_cast<long long>(scale.input));
    if (!scale.network.is_null())
      std::printf("  by %s\n", resizing_of(model_card_from_json(scale.network, "network")).c_str());
  }
}

void run(const ExportArguments& arguments) {
  use_compute(1);
  Classifier classifier = open_classifier(arguments.weights, [&](ModelCard& card) {
    if (!arguments.forget_sources) return;
    card.seen = {};
    card.sources = {};
  });
  if (arguments.forget_sources) classifier.familiarity.reset();
  const ModelCard& card = classifier.card();
  const std::string file = exported(classifier, arguments.form);
  write_file_atomic(arguments.output, file);
  if (arguments.form == kTorchScript) note_missing_loader();
  // After /dev/stdout, the line would become part of the file.
  if (!std::filesystem::is_regular_file(std::filesystem::symlink_status(arguments.output))) return;
  const std::string edge = std::to_string(card.input);
  const std::string input = !card.views.empty()
                                ? "views at " + count_of(card.views.scales.size(), "scale")
                                : "input " + edge + "x" + edge + " px";
  std::printf("%s: %s, %s, %s, %s, %s\n", arguments.output.c_str(), card.model.c_str(),
              card.channels == 1   ? "grey"
              : card.channels == 3 ? "colour"
                                   : "multichannel",
              input.c_str(), join(card.classes, ", ").c_str(), format_bytes(file.size()).c_str());
  if (arguments.form != "onnx") return;
  print_view_inputs(card.views);
  std::printf("resize fragments by %s\n", resizing_of(card).c_str());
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
               "Leave out the digests by which eval recognises training images, and the summary "
               "of their features");
  set_action(command, [arguments] { run(*arguments); });
}

}  // namespace frag::trainer
