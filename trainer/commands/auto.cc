// SPDX-License-Identifier: Apache-2.0
#include <cstdio>
#include <memory>

#include "libfrag/base/text.h"
#include "libfrag/cli/connection_options.h"
#include "libfrag/cli/program.h"
#include "libfrag/ingest/recipe_options.h"
#include "trainer/auto/automatic.h"
#include "trainer/commands/aggregator_access.h"
#include "trainer/commands/commands.h"

namespace frag::trainer {
namespace {

struct AutoArguments {
  AutoRequest request;
  RecipeOptions recipe;
  std::optional<double> minutes;
  std::string invitation;
  std::string per;
  std::string frequencies = "equal";
  int threads = 0;
  std::string device = "auto";
  bool skip_bad = false;
  bool json = false;
};

// --seed is an option of the recipe, but here it also applies to a dataset that is already cut.
AutoRequest auto_request(const AutoArguments& arguments) {
  AutoRequest request = arguments.request;
  if (request.from_scratch && !request.encoder.from.empty())
    throw Error(Errc::usage,
                "--from names an encoder, and --from-scratch uses none; give one of them");
  if (request.from_scratch && !arguments.invitation.empty()) {
    throw Error(Errc::usage,
                "--invitation needs an encoder; leave out --from-scratch, or use fragtrain submit");
  }
  request.invitation = arguments.invitation;
  request.minutes = arguments.minutes.value_or(request.minutes);
  request.trains = arguments.minutes || !arguments.invitation.empty();
  request.per_group = arguments.per == "group";
  request.data.per_pixel = arguments.per == "pixel";
  if (arguments.per.empty()) request.data.masks = MaskSearch::without_classes;
  if (arguments.per == "pixel" || arguments.per == "fragment")
    request.data.masks = MaskSearch::always;
  request.natural_frequencies = arguments.frequencies == "natural";
  request.data.command = cli::typed_command();
  request.data.recipe = arguments.recipe.file;
  for (const KeyText& key : arguments.recipe.keys) {
    if (key.first == "seed") {
      request.data.seed = request.seed = make_recipe({}, {&key, 1}).seed;
    } else {
      request.data.keys.push_back(key);
    }
  }
  return request;
}

void run_auto(const AutoArguments& arguments) {
  use_compute(arguments.threads, arguments.device);
  const Json record = make_classifier(auto_request(arguments));
  const auto text = [&](const char* key) { return record[key].get<std::string>(); };
  if (arguments.json) {
    std::printf("%s\n", json_text(record, 2).c_str());
  } else {
    std::printf("\n%s\nreport   %s\nnext     fragtrain predict %s NEW_IMAGES%s\n",
                text("verdict_text").c_str(), text("report").c_str(), text("model").c_str(),
                record["verdict"]["unit"] == "pixel" ? " --map maps" : "");
  }
  if (record["skipped"].empty() || arguments.skip_bad) return;
  throw Error(Errc::partial, "the classifier is complete, but it lacks " +
                                 count_of(record["skipped"].size(), "image") +
                                 "; see the messages above");
}

}  // namespace

void add_auto(cli::Command& program) {
  cli::Command& command = add_learning_command(
      program, "auto", "fragtrain auto images/ -o model && fragtrain predict model new-images/");
  const auto arguments = std::make_shared<AutoArguments>();
  AutoRequest& request = arguments->request;
  command
      .argument("images", request.data.places,
                "Folder of images with a subfolder for each class or with masks (see --labels), a "
                "dataset, or "
                "mirrors")
      .required();
  command
      .option("-o,--output", request.model, "Folder for the classifier, its dataset and its report")
      .value_name("MODEL")
      .required();
  command
      .option("--minutes", arguments->minutes,
              "Time to plan for on two cores; few images take less. If it is given, what "
              "the heads leave of it goes to training a network")
      .range(0.01, 100000.0)
      .default_text("10");
  add_grid(command, arguments->invitation, "compute the features and train");
  command
      .option("--per", arguments->per,
              "What has a class: each image, all images of a group (a patient) together, or with "
              "masks and outlines each pixel or fragment")
      .value_name("UNIT")
      .choices({"image", "group", "pixel", "fragment"})
      .default_text("image; pixel for images/ with masks/");
  command.option("--only-split", request.split, "Learn from these splits alone, as in train,val")
      .value_name("SPLIT")
      .default_text("all but a test folder");
  command
      .option("--groups", request.data.groups,
              "Table of images that belong together, with the columns source and group")
      .value_name("FILE");
  command
      .option("--history", request.history,
              "Table of how the labels came about, with the columns path, class, first and how; "
              "the verdict then allows for chosen images and changed labels")
      .value_name("FILE");
  command.flag(
      "--independent", request.data.independent,
      "Do not look for images of one specimen; only copies and stated groups stay together");
  command
      .option("--frequencies", arguments->frequencies,
              "How frequent the classes are in new images: equal, or natural, as in these")
      .value_name("NAME")
      .choices({"equal", "natural"});
  add_target_accuracy(command, request.target_accuracy);
  command.flag("--from-scratch", request.from_scratch,
               "Use no encoder, and train the model fast from random weights; for pixels, use "
               "filters alone");
  command.flag("--force", request.data.force, "Replace the classifier in the folder");
  command.flag("--skip-bad", arguments->skip_bad, "Exit with 0 although images were left out");
  command.flag("--json", arguments->json, "Print JSON");
  add_encoder(command, request.encoder, "DINOv2-S, 84 MiB from the Hugging Face hub");
  add_compute(command, arguments->threads, arguments->device);
  arguments->recipe.add_to(command, {{"tile", "auto"}, {"split", "train"}, {"angles", "0:330:30"}});
  cli::add_connection_options(command);
  command.main_options({"--output", "--labels", "--group", "--per", "--minutes", "--invitation",
                        "--from", "--from-scratch", "--device"});
  set_action(command, [arguments] { run_auto(*arguments); });
}

}  // namespace frag::trainer
