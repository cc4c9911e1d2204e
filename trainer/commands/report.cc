// SPDX-License-Identifier: Apache-2.0

#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/cli/connection_options.h"
#include "trainer/auto/pixels/pixel_evaluation.h"
#include "trainer/auto/test_images.h"
#include "trainer/commands/commands.h"
#include "trainer/fit/pixel_weights.h"
#include "trainer/fit/run_folder.h"
#include "trainer/nn/compute.h"
#include "trainer/report/figures.h"
#include "trainer/report/leak_warning.h"
#include "trainer/report/report.h"

namespace frag::trainer {
namespace {

struct ReportArguments {
  std::string run;
  std::vector<std::string> places;
  std::string output;
  std::filesystem::path figures;  // empty: none
  std::string title;              // empty: the name of the run's folder
  EvaluationRequest request;
  int threads = 0;
  std::string device = "auto";
  std::vector<KeyText> labels;
  bool json = false;
};

std::string title_of(const ReportArguments& arguments) {
  if (!arguments.title.empty()) return arguments.title;
  const std::filesystem::path path = std::filesystem::path(arguments.run).lexically_normal();
  return (path.has_filename() ? path : path.parent_path()).filename().string();
}

void write_figures(const Report& report, const std::filesystem::path& folder) {
  if (report.verdict == nullptr || !report.verdict->accuracy)
    return tell_note("there are no figures; they need a dataset with three groups in each class");
  std::set<std::string> written;
  for (const Figure& figure : draw_figures(*report.verdict, report.trial)) {
    write_file_atomic(folder / figure.name, figure.file());
    written.insert(figure.name);
    std::printf("%s: %s\n", (folder / figure.name).c_str(), printable(figure.caption).c_str());
  }
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    const std::string name = entry.path().filename().string();
    if ((name.starts_with("roc-") || name == "confusion.svg") && !written.contains(name))
      tell_note(entry.path().string() + " is not of this report; give each report its own folder");
  }
}

void tell_report(const ReportArguments& arguments, const Report& report, const Json& verdict,
                 const std::string& page) {
  const ModelCard& card = report.card;
  const Json json{{"report", arguments.output},
                  {"classes", card.classes},
                  {"views", card.views.empty() ? Json() : to_json(card.views)},
                  {"verdict", verdict},
                  {"warnings", report.warnings}};
  std::puts(
      (arguments.json ? json_text(json, 2) : arguments.output + ": " + format_bytes(page.size()))
          .c_str());
}

void report_pixels(const ReportArguments& arguments) {
  if (!arguments.figures.empty())
    throw Error(Errc::usage, "a classifier of pixels has no ROC curves; leave out --figures");
  require_writable(arguments.output);
  PixelClassifier classifier = open_pixel_classifier(arguments.run, arguments.request.precision);
  Report report{title_of(arguments), classifier.card, read_run_record(arguments.run)};
  PixelVerdict verdict;
  std::string page;
  if (arguments.places.empty()) {
    verdict = pixel_verdict_from_json(classifier.card.verdict, arguments.run);
    page = write_pixel_report(report, verdict, nullptr, {});
  } else {
    const PixelEvaluation found =
        evaluate_pixels(classifier, arguments.places, arguments.labels, arguments.request);
    for (const SkippedImage& image : found.skipped)
      report.warnings.push_back("Left out " + image.name + ": " + image.reason);
    verdict = found.test.verdict;
    page = write_pixel_report(report, verdict, &found.test.trial, found.test.examples);
  }
  write_file_atomic(arguments.output, page);
  tell_report(arguments, report, to_json(verdict), page);
}

void run(const ReportArguments& arguments) {
  use_compute(arguments.threads, arguments.device);
  if (classifies_pixels(arguments.run)) return report_pixels(arguments);
  Classifier classifier = open_classifier(arguments.run);
  Report report{title_of(arguments), classifier.card(), read_run_record(arguments.run)};
  AtomicFile file(arguments.output);
  if (!arguments.figures.empty()) make_folders(arguments.figures);
  const TestPlaces test(arguments.places, report.card, arguments.labels, arguments.request);
  std::unique_ptr<Access> access;
  std::optional<Measurement> measured;
  if (!arguments.places.empty()) {
    access = open_access(test.places());
    if (!arguments.json) tell_device();
    measured = measure(classifier, *access, arguments.request);
    test.add_warnings(*measured);
    add_measurement(report, *measured, classifier.network, access->catalog());
    for (const std::string& note : access->notes())
      std::fprintf(stderr, "fragtrain: %s\n", note.c_str());
    warn_of_leaks(test.places(), access->catalog(), *measured);
    tell_remarks(*measured);
  }
  std::optional<Verdict> stored;
  if (!measured && !report.card.verdict.is_null())
    report.verdict = &stored.emplace(
        verdict_of_figures(report.card.verdict, report.card.classes, arguments.run));
  const std::string page = write_report(report);
  file.write(page);
  file.commit();
  if (measured) report.warnings = measured->warnings;
  tell_report(arguments, report, report.verdict != nullptr ? to_json(*report.verdict) : Json(),
              page);
  if (!arguments.figures.empty()) write_figures(report, arguments.figures);
}

}  // namespace

void add_report(cli::Command& program) {
  cli::Command& command =
      add_learning_command(program, "report", "fragtrain report run gels.frag -o run.html");
  const auto arguments = std::make_shared<ReportArguments>();
  add_weights(command, arguments->run);
  command.argument("dataset", arguments->places,
                   "Labelled images to evaluate on, or a dataset: folder, WebDataset tars (folder, "
                   "files or brace "
                   "pattern), or mirrors (http://HOST:PORT) in order of preference");
  command.option("-o,--output", arguments->output, "HTML file to write")
      .value_name("FILE")
      .required();
  const cli::Option figures =
      command
          .option("--figures", arguments->figures,
                  "Folder for the confusion matrix and the ROC curves as SVG files")
          .value_name("DIR");
  command.option("--title", arguments->title, "Title of the page")
      .value_name("TEXT")
      .default_text("the name of the run's folder");
  add_request(command, arguments->request);
  add_labels(command, arguments->labels);
  cli::add_connection_options(command);
  add_precision(command, arguments->request.precision);
  add_compute(command, arguments->threads, arguments->device);
  command.flag("--json", arguments->json, "Print the classes and the verdict as JSON")
      .excludes(figures);
  command.main_options({"--output", "--figures", "--split", "--count", "--title"});
  set_action(command, [arguments] { run(*arguments); });
}

}  // namespace frag::trainer
