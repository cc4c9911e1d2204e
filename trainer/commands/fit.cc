// SPDX-License-Identifier: Apache-2.0
#include <cstdio>
#include <memory>

#include "trainer/commands/commands.h"
#include "trainer/ranks/group.h"
#include "trainer/runs/cross_validation.h"

namespace frag::trainer {
namespace {

void run(FitConfig config, bool distributed) {
  use_compute(config.threads, config.device);
  const std::unique_ptr<Group> group = join_group(distributed, config.command);
  if (group && group->rank() > 0) {  // rank 0 prints and writes the run
    config.quiet = true;
    config.existing = Existing::overwrite;
  }
  const auto access = open_access(config.places);
  fit_all(config, *access);
  for (const std::string& note : access->notes())
    std::fprintf(stderr, "fragtrain: %s\n", note.c_str());
}

template <class Names>
std::vector<std::string> words(const Names& names) {
  return {std::begin(names), std::end(names)};
}

void add_optimiser(cli::Command& command, FitConfig& config) {
  const std::string own = "the model's";
  command.option("--optimizer", config.optimiser, "Rule that updates the weights")
      .value_name("NAME")
      .choices(words(kOptimiserNames));
  command.option("--learning-rate,--lr", config.learning_rate, "Learning rate")
      .range(0.0, 1e6)
      .default_text(own + ", lower for adam, adamw and adagrad");
  command.option("--momentum", config.momentum, "Momentum of sgd and nesterov")
      .range(0.0, 1.0)
      .default_text(own);
  command.option("--weight-decay", config.weight_decay, "Weight decay; decoupled for adamw")
      .range(0.0, 1e6)
      .default_text(own + "; 0.01 for adamw");
  command.option("--clip", config.clip, "Clip the gradient norm to this value; 0: off")
      .range(0.0, 1e12);
}

void add_schedule(cli::Command& command, FitConfig& config) {
  command.option("--schedule", config.schedule, "How the learning rate changes over the epochs")
      .value_name("NAME")
      .choices(words(kScheduleNames));
  command
      .option(
          "--warmup", config.warmup,
          "Length of the warm-up from a tenth of the learning rate: 5% of all steps, or 2 epochs")
      .value_name("LENGTH")
      .default_text("5% for cosine, otherwise 0");
  command.option("--step-every", config.step_every, "Epochs between steps of --schedule step")
      .range(1e-3, 1e6)
      .default_text("a third of --epochs");
  command
      .option("--step-factor", config.step_factor,
              "Factor for the learning rate at each step of --schedule step")
      .range(1e-6, 1e6);
  command
      .option("--ema", config.ema,
              "Keep a moving average of the weights, with this decay per step; 0.999 is usual")
      .value_name("DECAY")
      .range(0.0, 0.999999);
  command
      .option("--patience", config.patience,
              "Stop after this many epochs without a better validation result; 0: never")
      .range(0, 1000000);
  command.option("--watch", config.watch, "Validation measure that decides which epoch is the best")
      .value_name("MEASURE")
      .choices(words(kWatchNames));
}

void add_loss(cli::Command& command, FitConfig& config) {
  command
      .option("--label-smoothing", config.label_smoothing,
              "Share of each target that is spread evenly over all classes")
      .range(0.0, 0.999);
  command
      .option("--mixup", config.mixup,
              "Blend each fragment with another one, by shares from Beta(A, A); 0.2 is usual")
      .value_name("A")
      .range(0.0, 10.0);
  command
      .option("--cutmix", config.cutmix,
              "Replace a rectangle of each fragment by that of another one, with an area from "
              "Beta(A, A); 1 is usual. With --mixup, each step uses one of the two")
      .value_name("A")
      .range(0.0, 10.0);
  command
      .option("--class-weights", config.class_weights,
              "Weight of each class in the loss: none, balanced (inverse to its share of the "
              "sample), or one number per class: 1,2,0.5")
      .value_name("LIST");
}

void add_fragments(cli::Command& command, FitConfig& config) {
  const cli::Option split =
      command.option("--split", config.split, "Split to train on").value_name("SPLIT");
  command
      .option("--folds", config.folds,
              "Cross-validate a dataset that has N folds: one run per fold in RUN/fold0, "
              "RUN/fold1, ...")
      .range(2, 100)
      .excludes(split);
  command.option("--epochs", config.epochs, "Number of epochs, each over a new sample")
      .range(1, 1000000);
  command.option("--count", config.count, "Fragments per epoch, balanced over classes")
      .positive()
      .default_text("up to 3000");
  command.option("--batch", config.batch, "Fragments per step")
      .range(1, 1 << 20)
      .default_text("the model's");
  command.option("--input", config.input, "Edge of the network's input in pixels")
      .range(1, 4096)
      .default_text("the model's");
  command
      .option(
          "--augment", config.augment,
          "Random changes to each fragment: none, or a comma-separated list of mirror, turns "
          "(quarter turns and mirroring), rotate (any angle), light, blur, noise, colour (of the "
          "stain) and erase (a rectangle); light:0.3 sets a strength")
      .value_name("LIST");
  command.option("--seed", config.seed,
                 "Seed of weights, samples, order, augmentation and dropout");
}

void add_transfer(cli::Command& command, FitConfig& config) {
  command
      .option("--from", config.from,
              "Begin with these weights instead of random ones: an earlier run, or published "
              "weights for the model (.safetensors, .pth, or a folder from a model hub)")
      .value_name("PLACE");
  command
      .option("--freeze", config.freeze,
              "Keep the weights of the first N stages, or of the backbone: all layers but the last")
      .value_name("N|backbone");
  command
      .option("--layer-decay", config.layer_decay,
              "Learning rate of each stage, as a share of that of the next one")
      .range(0.01, 1.0);
}

void add_keeping(cli::Command& command, FitConfig& config, const std::shared_ptr<bool>& resume,
                 const std::shared_ptr<bool>& force) {
  command.option("-o,--output", config.run, "Run folder to write").value_name("DIR").required();
  const cli::Option replaces = command.flag("--force", *force, "Overwrite the run in the folder");
  command
      .flag("--resume", *resume,
            "Resume the run in the folder; the interruption does not change the weights")
      .excludes(replaces);
}

}  // namespace

void add_fit_settings(cli::Command& command, FitConfig& config) {
  add_dataset(command, config.places);
  command
      .option("--model", config.model,
              "Name of a model (see `fragtrain models`), or a TorchScript file (.pt)")
      .value_name("MODEL")
      .default_text("that of --from, otherwise small");
  add_transfer(command, config);
  add_fragments(command, config);
  add_optimiser(command, config);
  add_schedule(command, config);
  add_loss(command, config);
  command
      .option("--checkpoint-every", config.checkpoint_every,
              "Steps between checkpoints within an epoch; 0: only after each epoch")
      .range(0, 1000000000);
  command
      .option("--precision", config.precision,
              "full: 32 bits; mixed: bfloat16 for convolutions and matrix products")
      .value_name("NAME")
      .choices(words(kPrecisionNames));
  add_compute(command, config.threads, config.device);
}

void add_fit(cli::Command& program) {
  cli::Command& command = add_learning_command(
      program, "fit", "fragtrain fit gels.frag --model small --epochs 10 -o run");
  const auto config = std::make_shared<FitConfig>();
  const auto resume = std::make_shared<bool>(false);
  const auto force = std::make_shared<bool>(false);
  const auto distributed = std::make_shared<bool>(false);
  command.settings_file(
      "--config",
      "TOML file of settings, such as RUN/fit.toml; options on the command line override it");
  add_fit_settings(command, *config);
  add_keeping(command, *config, resume, force);
  add_distributed(command, *distributed);
  set_action(command, [config, resume, force, distributed] {
    config->existing = *resume ? Existing::resume : *force ? Existing::overwrite : Existing::refuse;
    config->command = command_to_resume();
    run(*config, *distributed);
  });
}

}  // namespace frag::trainer
