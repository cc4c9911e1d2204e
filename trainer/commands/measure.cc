// SPDX-License-Identifier: Apache-2.0
#include <memory>

#include "trainer/commands/commands.h"
#include "trainer/commands/prediction_command.h"
#include "trainer/prediction/mask_run.h"

namespace frag::trainer {

void add_measure(cli::Command& program) {
  cli::Command& command = cli::add_trainer_command(
      program, "measure",
      "fragtrain measure images/ --masks '{dir}/{stem}_cp_masks.png' --objects cells.csv");
  const auto arguments = std::make_shared<PredictArguments>();
  command.argument("images", arguments->places, "Image files, or folders of images").required();
  operations::describe(command, arguments->options);
  add_prediction_flags(command, arguments);
  command.action([arguments] {
    print_prediction(*arguments, [&](const PredictOptions& options) {
      return measure_given_masks(arguments->places, arguments->options.masks, options);
    });
  });
  command.main_options(
      {"--masks", "--output", "--objects", "--result", "--map", "--pixel-size", "--channel-files"});
}

}  // namespace frag::trainer
