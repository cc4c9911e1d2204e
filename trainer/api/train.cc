// SPDX-License-Identifier: Apache-2.0
//
// train() of <frag/model.h>.
#include <variant>

#include "frag/model.h"
#include "libfrag/base/digest.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/operations/tables.h"
#include "trainer/api/checked_call.h"
#include "trainer/api/public_verdict.h"
#include "trainer/auto/automatic.h"
#include "trainer/auto/prepare/model_folder.h"
#include "trainer/prediction/resume_cache.h"

namespace frag::trainer {
namespace {

void check_training_options(const TrainOptions& options) {
  if (options.places.empty() || options.output.empty())
    throw Error(Errc::usage, "name the images to learn from, and a folder for the model");
  operations::Table(options).check();
  if (options.from_scratch && !options.from.empty()) {
    throw Error(Errc::usage,
                "<from> names an encoder, and <from_scratch> uses none; give one of them"_spelled);
  }
}

// For a caller without a command line.
std::string command_like(const TrainOptions& options) {
  std::string command = "frag auto";
  for (const std::string& word : operations::Table(options).words())
    command += " " + shell_word(word);
  return command;
}

// A training that was stopped is recognised by it.
std::string key_of_training(const TrainOptions& options) {
  return sha256_hex(key_of_places(options.places) +
                    json_text(operations::Table(options).affecting(cli::Kept::parts)));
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
               .key = key_of_training(options),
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
