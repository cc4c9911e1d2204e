// SPDX-License-Identifier: Apache-2.0
#include <cstdio>
#include <memory>

#include "libfrag/base/text.h"
#include "libfrag/cli/force_option.h"
#include "trainer/commands/commands.h"
#include "trainer/nn/compute.h"

namespace frag::trainer {
namespace {

struct PredictArguments {
  ModelArguments model;
  std::vector<std::string> places;
  operations::Measuring options;  // its masks stand for the model
  bool skip_bad = false, verbose = false;
};

void run(const PredictArguments& arguments) {
  operations::Measuring options = arguments.options;
  const bool prints_table = options.table.empty() && options.result_folder.empty();
  if (prints_table && !options.json)
    options.on_line = [](const std::string& line) { std::fputs(line.c_str(), stdout); };
  const Predictions made = options.masks.empty()
                               ? arguments.model.open().predict(arguments.places, options)
                               : measure_masks(arguments.places, options.masks, options);
  if (options.json) {
    std::puts(made.json.c_str());
  } else if (!prints_table || !options.part.empty()) {
    if (options.masks.empty()) tell_device();
    std::puts(made.summary.c_str());
  }
  if (!options.part.empty()) return;  // the command that joins them reports what is left out
  if (made.left_out.empty() || (arguments.skip_bad && !made.images.empty())) return;
  throw Error(made.images.empty() ? Errc::bad_input : Errc::partial,
              count_of(made.left_out.size(), "image") + " could not be " +
                  (options.masks.empty() ? "classified, " : "measured, ") +
                  format_count(made.images.size()) + " could");
}

void add_common_flags(cli::Command& command, const std::shared_ptr<PredictArguments>& arguments) {
  command.flag("--skip-bad", arguments->skip_bad, "Exit with 0 although images were left out");
  command.flag("--json", arguments->options.json, "Print JSON");
  command.prints_data([arguments] {
    return arguments->options.table.empty() && arguments->options.result_folder.empty();
  });
  command.flag("--verbose", arguments->verbose, "Print every note");
  command.shows_details([arguments] { return arguments->verbose; });
  cli::add_force_option(command);
  set_action(command, [arguments] { run(*arguments); });
}

}  // namespace

void add_predict(cli::Command& program) {
  cli::Command& command = cli::add_trainer_command(
      program, "predict", "fragtrain predict run images/ -o classes.csv --map maps");
  const auto arguments = std::make_shared<PredictArguments>();
  add_weights(command, arguments->model.weights);
  command.argument("images", arguments->places, "Image files, folders of images, dataset folders")
      .required();
  operations::describe(command, static_cast<PredictOptions&>(arguments->options));
  arguments->model.add_options(command);
  add_common_flags(command, arguments);
  command.main_options({"--output", "--result", "--map", "--geojson", "--shares", "--objects",
                        "--region", "--pixel-size"});
}

void add_measure(cli::Command& program) {
  cli::Command& command = cli::add_trainer_command(
      program, "measure",
      "fragtrain measure images/ --masks '{dir}/{stem}_cp_masks.png' --objects cells.csv");
  const auto arguments = std::make_shared<PredictArguments>();
  command.argument("images", arguments->places, "Image files, or folders of images").required();
  operations::describe(command, arguments->options);
  add_common_flags(command, arguments);
  command.main_options(
      {"--masks", "--output", "--objects", "--result", "--map", "--pixel-size", "--channel-files"});
}

}  // namespace frag::trainer
