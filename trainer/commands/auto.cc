// SPDX-License-Identifier: Apache-2.0
#include <cstdio>
#include <memory>

#include "libfrag/base/shell_word.h"
#include "libfrag/base/text.h"
#include "libfrag/cli/connection_options.h"
#include "libfrag/cli/program.h"
#include "libfrag/cli/spec.h"
#include "libfrag/ingest/recipe_options.h"
#include "trainer/commands/aggregator_access.h"
#include "trainer/commands/commands.h"
#include "trainer/encoders/embedding/encoder.h"

namespace frag::trainer {
namespace {

struct AutoArguments {
  TrainOptions options;
  RecipeOptions recipe;
  EncoderRequest encoder{.from = "", .joins_mean = true};
  std::string frequencies = "equal";
  int threads = 0;
  std::string device = "auto";
  bool dry_run = false;
  bool skip_bad = false;
  bool verbose = false;
  bool json = false;

  bool plans() const { return dry_run || !options.table_folder.empty(); }
};

TrainOptions options_of(const AutoArguments& arguments) {
  TrainOptions options = arguments.options;
  options.recipe = arguments.recipe.file;
  options.keys = arguments.recipe.keys;
  options.natural_frequencies = arguments.frequencies == "natural";
  const EncoderRequest& encoder = arguments.encoder;
  options.from = encoder.from;
  options.model = encoder.model;
  options.input = encoder.input;
  options.pooling = encoder.pooling;
  options.depths = encoder.depths;
  options.precision = name_of(encoder.precision);
  options.features = encoder.features;
  options.command = cli::typed_command();
  return options;
}

void run_auto(const AutoArguments& arguments, const std::string& program) {
  use_compute(arguments.threads, arguments.device);
  if (arguments.plans()) {
    const std::string json = plan_of_training(options_of(arguments));
    std::puts(arguments.json ? json.c_str()
              : arguments.options.table_folder.empty()
                  ? "\nThis is the plan; nothing was trained or written."
                  : "\nThis is the plan; nothing was trained.");
    return;
  }
  const TrainedModel made = train(options_of(arguments));
  if (arguments.json) {
    std::puts(made.json.c_str());
  } else {
    std::printf("\n%s\nreport   %s\nnext     %s predict %s NEW_IMAGES --map maps\n",
                (arguments.verbose ? made.verdict.text : made.verdict.summary).c_str(),
                made.report.c_str(), program.c_str(),
                shell_word(arguments.options.output.string()).c_str());
  }
  if (made.skipped.empty() || arguments.skip_bad) return;
  throw Error(Errc::partial, "the classifier is complete, but it lacks " +
                                 count_of(made.skipped.size(), "image") +
                                 "; see the messages above");
}

}  // namespace

void add_auto(cli::Command& program) {
  cli::Command& command = cli::add_trainer_command(
      program, "auto", "fragtrain auto images/ -o model && fragtrain predict model new-images/");
  const auto arguments = std::make_shared<AutoArguments>();
  TrainOptions& options = arguments->options;
  command
      .argument("images", options.places,
                "Folder of images with a subfolder for each class or with masks (see --labels), a "
                "dataset, or "
                "mirrors")
      .required();
  command
      .option("-o,--output", options.output,
              "Folder for the classifier, its dataset and its report")
      .value_name("MODEL")
      .required();
  command
      .option("--minutes", options.minutes,
              "Time to plan for on two cores; few images take less. If it is given, what "
              "the heads leave of it goes to tuning the encoder. For pixels, it goes to a U-Net")
      .range(0.01, 100000.0)
      .default_text("10");
  add_grid(command, options.invitation, "compute the features and train", &options.workers_only);
  command
      .option(
          "--per", options.per,
          "What has a class: each image, all images of a group (a patient) together, or with "
          "masks and outlines each pixel, each object (to count those that touch) or each fragment")
      .value_name("UNIT")
      .choices({"image", "group", "pixel", "object", "fragment"})
      .default_text("image; pixel for images/ with masks/");
  command
      .option("--only-split", options.only_split, "Learn from these splits alone, as in train,val")
      .value_name("SPLIT")
      .default_text("all but test");
  command
      .option("--groups", options.groups,
              "Table of images that belong together, with the columns source and group")
      .value_name("FILE");
  command
      .option("--history", options.history,
              "Table of how the labels came about, with the columns path, class, first and how; "
              "the verdict then allows for chosen images and changed labels")
      .value_name("FILE");
  command.flag(
      "--independent", options.independent,
      "Do not look for images of one specimen; only copies and stated groups stay together");
  command
      .option("--frequencies", arguments->frequencies,
              "How frequent the classes are in new images: equal, or natural, as in IMAGES")
      .value_name("NAME")
      .choices({"equal", "natural"});
  add_target_accuracy(command, options.target_accuracy);
  command.flag("--from-scratch", options.from_scratch,
               "Use no encoder, and train the model fast from random weights; for pixels, use "
               "filters alone, and with --minutes a network from random weights");
  command.flag(
      "--frozen", options.frozen,
      "Never tune the encoder, so that all time goes to its views; for pixels, train no network");
  command.flag(
      "--warm-start", options.warm_start,
      "For pixels, begin with the network of the last run in the folder, which takes less time");
  command.option("--title", options.title, "Title of the report")
      .value_name("TEXT")
      .default_text("the model's folder");
  command
      .option(
          "--colours", options.colours,
          "Table with the columns class and colour, for the model's maps. A colour is a number: 0 "
          "orange, 1 sky blue, 2 green, 3 yellow, 4 blue, 5 red, 6 pink, then further hues")
      .value_name("FILE")
      .default_text("in the order of the classes");
  command.flag("--force", options.force, "Replace the classifier in the folder");
  command.flag("--dry-run", arguments->dry_run,
               "Print the classes, the specimens, five rows and the plan, and train nothing");
  command
      .option("--write-table", options.table_folder,
              "As --dry-run, and write the table of images and survey.png into this folder")
      .value_name("DIR");
  command.flag("--skip-bad", arguments->skip_bad, "Exit with 0 although images were left out");
  command.flag("--verbose", arguments->verbose,
               "Print every choice with its reason, and the whole verdict");
  command.shows_details([arguments] { return arguments->verbose || arguments->plans(); });
  command.flag("--json", arguments->json, "Print JSON");
  add_encoder(command, arguments->encoder, "DINOv2-S, 84 MiB from the Hugging Face hub");
  add_compute(command, arguments->threads, arguments->device);
  std::map<std::string, std::string> defaults{
      {"tile", "auto"}, {"split", "train"}, {"angles", "0:330:30"}};
  for (const char* surveyed : {"labels", "group", "channels", "range", "dyes", "field"})
    defaults[surveyed] = "found by a survey of the folder";
  arguments->recipe.add_to(command, defaults);
  cli::add_connection_options(command);
  command.main_options({"--output", "--labels", "--group", "--per", "--minutes", "--from",
                        "--invitation", "--device", "--force", "--dry-run", "--verbose"});
  set_action(command, [arguments, name = program.spec().name] { run_auto(*arguments, name); });
}

}  // namespace frag::trainer
