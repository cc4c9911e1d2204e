// SPDX-License-Identifier: Apache-2.0
//
// train() of <frag/model.h>.
#include <variant>

#include "frag/model.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/cli/value.h"
#include "libfrag/ingest/survey/folder_survey.h"
#include "trainer/api/checked_call.h"
#include "trainer/api/public_verdict.h"
#include "trainer/auto/automatic.h"
#include "trainer/auto/prepare/model_folder.h"

namespace frag::trainer {
namespace {

void check_training_options(const TrainOptions& options) {
  if (options.places.empty() || options.output.empty())
    throw Error(Errc::usage, "name the images to learn from, and a folder for the model");
  if (!options.per.empty())
    require_choice("--per", options.per, {"image", "group", "pixel", "object", "fragment"});
  if (!options.pooling.empty())
    require_choice("--pooling", options.pooling,
                   {std::begin(kPoolingNames), std::end(kPoolingNames)});
  if (options.minutes) require_range("--minutes", *options.minutes, 0.01, 100000);
  if (options.input) require_range("--input", static_cast<double>(*options.input), 1, 4096);
  require_range("--target-accuracy", options.target_accuracy, 0.5, 0.9999);
  if (options.from_scratch && !options.from.empty()) {
    throw Error(Errc::usage,
                "--from names an encoder, and --from-scratch uses none; give one of them");
  }
}

// For a caller without a command line. A training that was stopped is recognised by it.
std::string command_like(const TrainOptions& options) {
  std::string command = "fragtrain auto";
  for (const std::string& place : options.places) command += " " + shell_word(place);
  const std::string minutes = options.minutes ? cli::number_text(*options.minutes) : "";
  for (const auto& [option, value] : {std::pair<const char*, std::string>{"-o", options.output},
                                      {"--per", options.per},
                                      {"--groups", options.groups},
                                      {"--only-split", options.only_split},
                                      {"--from", options.from},
                                      {"--minutes", minutes},
                                      {"--invitation", options.invitation}}) {
    if (!value.empty()) command += std::string(" ") + option + " " + shell_word(value);
  }
  if (options.frozen) command += " --frozen";
  if (options.warm_start) command += " --warm-start";
  if (options.workers_only) command += " --workers-only";
  return command + options_text(options.recipe, options.keys);
}

// The seed is a key of the recipe, but here it also applies to a dataset that is already cut.
AutoRequest auto_request(const TrainOptions& options) {
  check_training_options(options);
  AutoRequest request{
      .data = {.places = options.places,
               .recipe = options.recipe,
               .groups = options.groups,
               .force = options.force,
               .independent = options.independent,
               .command = options.command.empty() ? command_like(options) : options.command,
               .target = target_of_unit(options.per)},
      .model = options.output,
      .per_group = options.per == "group",
      .split = options.only_split,
      .from_scratch = options.from_scratch,
      .frozen = options.frozen,
      .target_accuracy = options.target_accuracy,
      .natural_frequencies = options.natural_frequencies,
      .has_time = options.minutes || !options.invitation.empty(),
      .invitation = options.invitation,
      .history = options.history,
      .per_image = options.per == "image",
      .title = options.title,
      .colours = options.colours.empty() ? ColourNumbers() : read_colour_numbers(options.colours),
      .warm_start = options.warm_start,
      .workers_only = options.workers_only,
      .table_folder = options.table_folder};
  request.minutes = options.minutes.value_or(request.minutes);
  request.encoder = {.from = options.from,
                     .model = options.model,
                     .input = options.input,
                     .pooling = options.pooling,
                     .precision = precision_named(options.precision).value_or(Precision::automatic),
                     .features = options.features,
                     .joins_mean = request.encoder.joins_mean,
                     .depths = options.depths};
  if (options.per.empty()) request.data.masks = MaskSearch::without_classes;
  if (task_of(request.data.target).has_maps || options.per == "fragment")
    request.data.masks = MaskSearch::always;
  for (const KeyText& key : options.keys) {
    if (key.first == "seed") {
      request.data.seed = request.seed = make_recipe({}, {&key, 1}).seed;
    } else {
      request.data.keys.push_back(key);
    }
  }
  return request;
}

}  // namespace
}  // namespace frag::trainer

std::string frag::plan_of_training(const TrainOptions& options) {
  return trainer::with_errors_of_libfrag(
      [&] { return json_text(trainer::plan_classifier(trainer::auto_request(options)), 2); });
}

frag::TrainedModel frag::train(const TrainOptions& options) {
  return trainer::with_errors_of_libfrag([&] {
    const trainer::MadeClassifier made = trainer::make_classifier(trainer::auto_request(options));
    return TrainedModel{Model(options.output), trainer::public_verdict(made.verdict),
                        options.output / trainer::kModelReport, made.skipped,
                        json_text(made.record, 2)};
  });
}
