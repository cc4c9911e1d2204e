// SPDX-License-Identifier: Apache-2.0
#include <memory>

#include "trainer/commands/commands.h"
#include "trainer/commands/prediction_command.h"
#include "trainer/nn/compute.h"

namespace frag::trainer {

void add_predict(cli::Command& program) {
  cli::Command& command = cli::add_trainer_command(
      program, "predict", "fragtrain predict run images/ -o classes.csv --map maps");
  const auto arguments = std::make_shared<PredictArguments>();
  const auto model = std::make_shared<ModelArguments>();
  add_weights(command, model->weights);
  command.argument("images", arguments->places, "Image files, folders of images, dataset folders")
      .required();
  operations::describe(command, static_cast<PredictOptions&>(arguments->options));
  model->add_options(command);
  add_prediction_flags(command, arguments);
  set_action(command, [arguments, model] {
    print_prediction(*arguments, [&](const PredictOptions& options) {
      Predictions made = model->open().predict(arguments->places, options);
      if (!options.json && (!arguments->prints_table() || !options.part.empty())) tell_device();
      return made;
    });
  });
  command.main_options({"--output", "--result", "--map", "--geojson", "--shares", "--objects",
                        "--region", "--pixel-size"});
}

}  // namespace frag::trainer
