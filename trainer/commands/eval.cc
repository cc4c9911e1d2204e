// SPDX-License-Identifier: Apache-2.0
#include <cstdio>
#include <memory>

#include "libfrag/cli/force_option.h"
#include "trainer/commands/commands.h"
#include "trainer/nn/compute.h"

namespace frag::trainer {
namespace {

struct EvalArguments {
  ModelArguments model;
  std::vector<std::string> places;
  EvaluateOptions options;
  bool verbose = false;
  bool json = false;
};

void run(const EvalArguments& arguments) {
  Model model = arguments.model.open();
  if (!arguments.json) tell_device();
  const ModelEvaluation found = model.evaluate(arguments.places, arguments.options);
  const std::string& text = arguments.verbose ? found.text : found.summary;
  std::fputs((arguments.json ? found.json + "\n" : text).c_str(), stdout);
}

}  // namespace

void add_eval(cli::Command& program) {
  cli::Command& command =
      cli::add_trainer_command(program, "eval", "fragtrain eval run gels.frag --split test");
  const auto arguments = std::make_shared<EvalArguments>();
  add_weights(command, arguments->model.weights);
  command
      .argument(
          "dataset", arguments->places,
          "Folder of labelled images, dataset folder, WebDataset tars (folder, files or brace "
          "pattern), or mirrors (http://HOST:PORT) in order of preference")
      .required();
  operations::describe(command, arguments->options);
  arguments->model.add_options(command);
  command.flag("--verbose", arguments->verbose, "Print all measures, and the whole verdict");
  command.shows_details([arguments] { return arguments->verbose; });
  command.flag("--json", arguments->json, "Print JSON");
  command.main_options({"--split", "--count", "--views", "--predictions", "--verbose", "--json"});
  cli::add_force_option(command);
  set_action(command, [arguments] { run(*arguments); });
}

}  // namespace frag::trainer
