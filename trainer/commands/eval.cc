// SPDX-License-Identifier: Apache-2.0
#include <cstdio>
#include <memory>
#include <optional>

#include "libfrag/base/energy.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/cli/connection_options.h"
#include "trainer/auto/pixels/pixel_evaluation.h"
#include "trainer/auto/test_images.h"
#include "trainer/commands/commands.h"
#include "trainer/fit/pixel_weights.h"
#include "trainer/fit/run_folder.h"
#include "trainer/model/predict/measuring.h"
#include "trainer/nn/compute.h"

namespace frag::trainer {
namespace {

struct EvalArguments {
  std::string weights;
  std::vector<std::string> places;
  EvaluationRequest request;
  std::string predictions;  // file to write; empty: none
  int threads = 0;
  std::string device = "auto";
  bool json = false;
  std::vector<KeyText> labels;
};

void eval_pixels(const EvalArguments& arguments) {
  PixelClassifier classifier =
      open_pixel_classifier(arguments.weights, arguments.request.precision);
  if (!arguments.predictions.empty()) require_writable(arguments.predictions);
  const PixelEvaluation found =
      evaluate_pixels(classifier, arguments.places, arguments.labels, arguments.request);
  if (!arguments.predictions.empty())
    write_file_atomic(arguments.predictions, trial_csv(found.test.trial, found.group_names));
  Json left_out = Json::array();
  for (const SkippedImage& image : found.skipped)
    left_out.push_back({{"image", image.name}, {"reason", image.reason}});
  const Json json{{"model", classifier.card.model},
                  {"verdict", to_json(found.test.verdict)},
                  {"left_out", left_out},
                  {"device", compute_device()}};
  std::fputs(
      (arguments.json ? json_text(json, 2) + "\n" : "\n" + format_verdict(found.test.verdict))
          .c_str(),
      stdout);
}

void run(const EvalArguments& arguments) {
  use_compute(arguments.threads, arguments.device);
  if (!arguments.json) tell_device();
  if (classifies_pixels(arguments.weights)) return eval_pixels(arguments);
  Classifier classifier = open_classifier(arguments.weights);
  const ModelCard& card = classifier.card();
  const TestPlaces test(arguments.places, card, arguments.labels, arguments.request);
  const auto access = open_access(test.places());
  std::optional<AtomicFile> predictions;
  if (!arguments.predictions.empty()) predictions.emplace(arguments.predictions);
  EnergyMeter energy;
  Measurement evaluation = measure(classifier, *access, arguments.request);
  test.add_warnings(evaluation);
  const std::optional<double> joules = energy.take();
  for (const std::string& note : access->notes())
    std::fprintf(stderr, "fragtrain: %s\n", note.c_str());
  tell_remarks(evaluation);
  if (predictions) {
    const bool of_fragments = evaluation.trial.unit == "fragment";
    predictions->write(
        trial_csv(evaluation.trial, evaluation.verdict,
                  of_fragments ? FirstColumns::of_fragments : FirstColumns::of_images));
    predictions->commit();
  }
  if (arguments.json) {
    Json json = to_json(evaluation, card);
    json["device"] = compute_device();
    if (joules) json["joules"] = *joules;
    std::printf("%s\n", json_text(json, 2).c_str());
    return;
  }
  std::fputs(format_evaluation(evaluation, card).c_str(), stdout);
  if (joules) std::printf("energy: %s J, by all programs\n", format_fixed(*joules, 0).c_str());
  std::printf("\n%s", format_verdict(evaluation.verdict).c_str());
}

}  // namespace

void add_views(cli::Command& command, int& views) {
  command
      .on(
          "--views", [&views](const std::string& text) { views = std::stoi(text); },
          "Average over views of each fragment: 2 with its mirror image, 6 with two shifts of "
          "both by a pixel, 8 with all quarter turns of both")
      .choices({"1", "2", "6", "8"})
      .default_text("1");
}

void add_target_accuracy(cli::Command& command, double& target) {
  command
      .option("--target-accuracy", target, "Share of right answers among those that need no check")
      .value_name("SHARE")
      .range(0.5, 0.9999);
}

void add_labels(cli::Command& command, std::vector<std::pair<std::string, std::string>>& keys) {
  for (const auto& [key, help] :
       {std::pair{
            "labels",
            "If DATASET is a folder of images: their table, expression, masks or outlines, as in "
            "frag cut"},
        {"columns", "The columns of this table, as in class=Grade"},
        {"values", "The classes of these masks, as in matrix=0,pore=255"},
        {"rest", "The class of all that these outlines do not cover"},
        {"group", "Regular expression whose capture in an image's path names its group"}}) {
    command
        .on(
            std::string("--") + key,
            [&keys, name = key](const std::string& text) { keys.emplace_back(name, text); }, help)
        .value_name("TEXT");
  }
}

void add_request(cli::Command& command, EvaluationRequest& request) {
  command.option("--split", request.split, "Split to evaluate on").value_name("SPLIT");
  command.option("--count", request.count, "Fragments to sample")
      .positive()
      .default_text("up to 3000");
  command
      .on(
          "--balance",
          [&request](const std::string& text) {
            request.balance = text == "none" ? Balance::none : Balance::by_class;
          },
          "class: equal counts per class; none: every fragment equally likely")
      .choices({"class", "none"})
      .default_text("class");
  command.option("--seed", request.seed, "Seed of the sample and of the confidence intervals");
  add_target_accuracy(command, request.target_accuracy);
  command.flag("--as-cut", request.as_cut,
               "Measure the dataset as it is, even if training prepared images differently");
}

void add_eval(cli::Command& program) {
  cli::Command& command =
      add_learning_command(program, "eval", "fragtrain eval run gels.frag --split test");
  const auto arguments = std::make_shared<EvalArguments>();
  add_weights(command, arguments->weights);
  command
      .argument(
          "dataset", arguments->places,
          "Folder of labelled images, dataset folder, WebDataset tars (folder, files or brace "
          "pattern), or mirrors (http://HOST:PORT) in order of preference")
      .required();
  cli::add_connection_options(command);
  add_request(command, arguments->request);
  add_labels(command, arguments->labels);
  add_views(command, arguments->request.views);
  command
      .option("--predictions", arguments->predictions,
              "Write the class and probabilities of each fragment, image or group to this CSV file")
      .value_name("FILE");
  add_precision(command, arguments->request.precision);
  add_compute(command, arguments->threads, arguments->device);
  command.flag("--json", arguments->json, "Print JSON");
  command.main_options({"--split", "--count", "--views", "--predictions", "--json"});
  set_action(command, [arguments] { run(*arguments); });
}

}  // namespace frag::trainer
