// SPDX-License-Identifier: Apache-2.0
#include <cstdio>
#include <memory>
#include <optional>

#include "libfrag/base/energy.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/fetching/places.h"
#include "trainer/commands/commands.h"
#include "trainer/evaluation/evaluation.h"
#include "trainer/evaluation/prediction_file.h"
#include "trainer/network/compute.h"
#include "trainer/predicting/measuring.h"
#include "trainer/runs/run_folder.h"

namespace frag::trainer {
namespace {

struct EvalArguments {
  std::string weights;
  std::vector<std::string> places;
  EvaluationRequest request;
  std::string predictions;  // file to write; empty: none
  int threads = 0;
  std::string device = "auto";
  std::optional<Precision> precision;
  bool json = false;
};

void run_with_views(const EvalArguments& arguments, Classifier& classifier, Precision precision) {
  if (!arguments.predictions.empty()) require_writable(arguments.predictions);
  const auto [evaluation, table] =
      evaluate_views(classifier, open_store(arguments.places), arguments.request,
                     folder_for_views(classifier.network, precision, ""));
  print_remarks(evaluation);
  if (!arguments.predictions.empty()) write_file_atomic(arguments.predictions, table);
  Json json = to_json(evaluation, classifier.card());
  json["device"] = compute_device();
  const std::string text =
      arguments.json ? json_text(json, 2) + "\n" : format_verdict(evaluation.verdict);
  std::fputs(text.c_str(), stdout);
}

void run(const EvalArguments& arguments) {
  use_compute(arguments.threads, arguments.device);
  if (!arguments.json) print_device();
  const std::optional<ModuleFile> module = load_module(arguments.weights);
  Classifier classifier = classifier_of(load_weights(arguments.weights), arguments.weights,
                                        module ? &*module : nullptr);
  Network& network = classifier.network;
  const Precision precision = network.pack(arguments.precision);
  if (classifier.has_views()) return run_with_views(arguments, classifier, precision);
  const auto access = open_access(arguments.places);
  std::optional<PredictionFile> predictions;
  if (!arguments.predictions.empty()) predictions.emplace(arguments.predictions);
  EnergyMeter energy;
  const Evaluation evaluation = evaluate(network, *access, arguments.request);
  const std::optional<double> joules = energy.take();
  for (const std::string& note : access->notes())
    std::fprintf(stderr, "fragtrain: %s\n", note.c_str());
  print_remarks(evaluation);
  if (predictions) predictions->write(evaluation, access->catalog(), network.card().classes);
  if (arguments.json) {
    Json json = to_json(evaluation, network.card());
    json["device"] = compute_device();
    if (joules) json["joules"] = *joules;
    std::printf("%s\n", json_text(json, 2).c_str());
    return;
  }
  std::fputs(format_evaluation(evaluation, network.card()).c_str(), stdout);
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
}

void add_eval(cli::Command& program) {
  cli::Command& command =
      add_learning_command(program, "eval", "fragtrain eval run gels.frag --split test");
  const auto arguments = std::make_shared<EvalArguments>();
  add_weights(command, arguments->weights);
  add_dataset(command, arguments->places);
  add_request(command, arguments->request);
  add_views(command, arguments->request.views);
  command
      .option("--predictions", arguments->predictions,
              "Write each fragment's class and probabilities to this CSV file")
      .value_name("FILE");
  add_precision(command, arguments->precision);
  add_compute(command, arguments->threads, arguments->device);
  command.flag("--json", arguments->json, "Print JSON");
  command.main_options({"--split", "--count", "--views", "--predictions", "--json"});
  set_action(command, [arguments] { run(*arguments); });
}

}  // namespace frag::trainer
