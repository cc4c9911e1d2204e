// SPDX-License-Identifier: Apache-2.0
//
// The Method of a classifier of fragments, of images or of groups.
#include <torch/version.h>

#include <utility>

#include "libfrag/base/energy.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/weights/optimiser_tensors.h"
#include "trainer/api/method.h"
#include "trainer/api/predictions.h"
#include "trainer/api/public_verdict.h"
#include "trainer/auto/test_images.h"
#include "trainer/fit/run_folder.h"
#include "trainer/model/export/export.h"

namespace frag::trainer {
namespace {

void note_missing_loader() {
  if (std::pair(TORCH_VERSION_MAJOR, TORCH_VERSION_MINOR) < std::pair(2, 16)) return;
  tell_note("PyTorch " + std::to_string(TORCH_VERSION_MAJOR) + "." +
            std::to_string(TORCH_VERSION_MINOR) +
            " has no torch.jit.load, so it cannot load this file in Python; use --to onnx or --to "
            "safetensors for it");
}

std::string advice_on_onnx(const ModelCard& card) {
  std::string lines;
  for (std::size_t i = 0; i < card.views.scales.size(); ++i) {
    const ViewScale& scale = card.views.scales[i];
    lines += name_of_scale("pixels", i) + ": " + (scale.tile == 0 ? "" : "up to ") +
             describe(scale) + ", resized to " + std::to_string(scale.input) + " px\n";
    if (!scale.network.is_null())
      lines += "  by " + resizing_of(model_card_from_json(scale.network, "network")) + "\n";
  }
  return lines + "resize fragments by " + resizing_of(card) + "\n";
}

ExportedFile export_of(const Classifier& classifier, const std::string& form) {
  const ModelCard& card = classifier.card();
  const std::string edge = std::to_string(card.input);
  const std::string input = card.views.empty()
                                ? "input " + edge + "x" + edge + " px"
                                : "views at " + count_of(card.views.scales.size(), "scale");
  if (form == "onnx") return {to_onnx(classifier), input, advice_on_onnx(card)};
  if (form != kTorchScript) return {classifier.weights(), input};
  ExportedFile script{to_torchscript(classifier), input};
  note_missing_loader();
  return script;
}

// The classifier's answers for labelled images, with all that a report reads of them.
struct ImageTrial {
  ImageTrial(Classifier& classifier, const std::vector<std::string>& given,
             const EvaluateOptions& options, const EvaluationRequest& request)
      : places(given, classifier.card(), options.labels, request),
        access(open_access(places.places())),
        measured(measure(classifier, *access, request)),
        joules(energy.take()) {
    places.add_warnings(classifier.card(), access->catalog(), measured);
    for (const std::string& note : access->notes()) tell_status(note);
    warn_of_unused({{"--balance", !options.balanced && !classifier.card().views.empty()}},
                   "this classifier is measured on all images of the split");
    warn_of_unused({{"--as-cut", options.as_cut && places.places() != given}},
                   "a folder of images is cut as in training");
  }

  const TestPlaces places;
  const std::unique_ptr<Access> access;
  EnergyMeter energy;
  Measurement measured;
  const std::optional<double> joules;  // of the measuring alone
};

class ImageMethod final : public Method {
 public:
  ImageMethod(std::string name, rounds::ModelWeights weights, std::optional<Precision> precision)
      : name_(std::move(name)),
        precision_(precision),
        module_(load_module(name_)),
        classifier_(classifier_in(rounds::trained_network(std::move(weights)), false)) {}

  const ModelCard& card() const override { return classifier_.card(); }
  std::string unit() const override { return card().views.per_group ? "group" : "image"; }

  std::optional<frag::Verdict> verdict() const override {
    const std::optional<Verdict> stored = stored_verdict();
    return stored ? std::optional(public_verdict(*stored)) : std::nullopt;
  }

  // Packing takes longer than a small image, so it serves all calls.
  Predictions predict(const PredictInput& input, const PredictOptions& options) override {
    if (!predictor_) classifier_.pack(precision_);
    if (!predictor_ || views_ != options.views) {
      views_ = options.views;
      predictor_.emplace(classifier_, views_);
    }
    return predict_images({name_, classifier_, *predictor_, precision_}, input, options);
  }

  Tested evaluate(const std::vector<std::string>& places, const EvaluateOptions& options,
                  const EvaluationRequest& request) override {
    const ImageTrial trial(classifier_, places, options, request);
    const Measurement& measured = trial.measured;
    tell_remarks(measured);
    const bool of_fragments = measured.trial.unit == "fragment";
    Tested tested{public_verdict(measured.verdict), format_evaluation(measured, card()),
                  to_json(measured, card()),
                  trial_csv(measured.trial, measured.verdict,
                            of_fragments ? FirstColumns::of_fragments : FirstColumns::of_images)};
    if (trial.joules) {
      tested.json["joules"] = *trial.joules;
      tested.measures += "energy: " + format_fixed(*trial.joules, 0) + " J, by all programs\n";
    }
    return tested;
  }

  ReportPage report(Report report, const ModelReportOptions& options,
                    const EvaluationRequest& request) override {
    if (!options.figures.empty()) make_folders(options.figures);
    std::optional<ImageTrial> trial;
    std::optional<Verdict> stored;
    ReportPage page;
    if (options.places.empty()) {
      stored = stored_verdict();
      if (stored) report.verdict = &*stored;
    } else {
      const ImageTrial& tried = trial.emplace(classifier_, options.places, options.test, request);
      add_measurement(report, tried.measured, classifier_.network, tried.access->catalog());
      tell_remarks(tried.measured);
      page.warnings = tried.measured.warnings;
    }
    page.html = write_report(report);
    if (report.verdict != nullptr) page.verdict = public_verdict(*report.verdict);
    if (options.figures.empty()) return page;
    if (report.verdict != nullptr) page.figures = draw_figures(*report.verdict, report.trial);
    if (page.figures.empty())
      tell_note("there are no figures; they need a dataset with three groups in each class");
    return page;
  }

  ExportedFile exported(const ExportOptions& options) const override {
    if (!options.forget_sources) return export_of(classifier_, options.form);
    return export_of(copy(true), options.form);
  }

  Portable portable(const PortableRequest& request, bool forgets_sources) const override {
    return make_portable(copy(forgets_sources), request);
  }

  std::vector<Colour> colours() const override { return class_colours(card()); }

  std::string methods(Report report) const override {
    const std::optional<Verdict> stored = stored_verdict();
    if (stored) report.verdict = &*stored;
    return methods_section(report);
  }

 private:
  Classifier copy(bool forgets_sources) const {
    return classifier_in(rounds::read_weights(rounds::parse_weights(classifier_.weights())),
                         forgets_sources);
  }

  Classifier classifier_in(rounds::ModelWeights weights, bool forgets_sources) const {
    ModelCard card = model_card_from_json(weights.layout.card, name_);
    if (forgets_sources) {
      card.seen = {};
      card.sources = {};
    }
    Classifier made =
        classifier_of(std::move(card), std::move(weights), name_, module_ ? &*module_ : nullptr);
    if (forgets_sources) made.familiarity.reset();
    return made;
  }

  std::optional<Verdict> stored_verdict() const {
    if (card().verdict.is_null()) return std::nullopt;
    return verdict_of_figures(card().verdict, card().classes, name_);
  }

  const std::string name_;
  const std::optional<Precision> precision_;
  const std::optional<ModuleFile> module_;
  Classifier classifier_;
  std::optional<Predictor> predictor_;
  int views_ = 1;  // of that predictor
};

}  // namespace

std::unique_ptr<Method> method_of_images(const std::string& name, rounds::ModelWeights weights,
                                         std::optional<Precision> precision) {
  return std::make_unique<ImageMethod>(name, std::move(weights), precision);
}

}  // namespace frag::trainer
