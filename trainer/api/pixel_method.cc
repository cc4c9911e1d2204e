// SPDX-License-Identifier: Apache-2.0
//
// The Method of a classifier of pixels.
#include <utility>

#include "libfrag/base/option_names.h"
#include "trainer/api/method.h"
#include "trainer/api/predictions.h"
#include "trainer/auto/pixels/pixel_evaluation.h"
#include "trainer/model/export/export.h"
#include "trainer/model/pixels/box_maps.h"

namespace frag::trainer {
namespace {

class PixelTrial final : public Test {
 public:
  PixelTrial(std::string model, PixelEvaluation found)
      : model_(std::move(model)), found_(std::move(found)) {}

  const Trial& trial() const override { return found_.test.trial; }
  const Verdict& verdict() const override { return found_.test.verdict; }

  std::vector<std::string> warnings() const override {
    std::vector<std::string> all;
    all.reserve(found_.skipped.size());
    for (const auto& [name, reason] : found_.skipped)
      all.push_back("Left out " + name + ": " + reason);
    return all;
  }

  Json json() const override {
    return {{"model", model_},
            {"verdict", to_json(verdict())},
            {"left_out", json_of_skipped(found_.skipped)}};
  }

  void add_to(Report& report) const override {
    report.verdict = &verdict();
    report.trial = &trial();
    report.warnings = warnings();
    report.examples = found_.test.examples;
    report.tested_on = "the given images";
  }

 private:
  const std::string model_;
  const PixelEvaluation found_;
};

class PixelMethod final : public Method {
 public:
  PixelMethod(const std::string& name, rounds::ModelWeights weights,
              std::optional<Precision> precision)
      : Method(name), classifier_(pixel_classifier_of(std::move(weights), name)) {
    classifier_.pack(precision);
    warn_of_unused({{"precision", precision && !classifier_.encoder && !classifier_.network}},
                   name + " uses filters alone");
  }

  const ModelCard& card() const override { return classifier_.card; }

  Predictions predict(const PredictInput& input, const PredictOptions& options) override {
    return predict_pixels(name(), classifier_, seconds_, input, options);
  }

  std::unique_ptr<Test> test(const std::vector<std::string>& places, const EvaluateOptions& options,
                             const EvaluationRequest& request) override {
    return std::make_unique<PixelTrial>(
        card().model, evaluate_pixels(classifier_, places, options.labels, request));
  }

  ExportedFile exported(const ExportOptions& options) const override {
    if (options.form != "safetensors" && !classifier_.network) {
      throw Error(Errc::bad_input,
                  name() +
                      " is a classifier of pixels, whose filters are no part of a network; export "
                      "it as portable, which is ONNX with the filters, as bioimageio or qupath, or "
                      "as safetensors, which libfrag reads");
    }
    PixelClassifier own = copy();
    if (options.forget_sources) {
      own.card.seen = {};
      own.familiarity.reset();
    }
    if (options.form == "safetensors") return {own.weights(), "images of any size"};
    Network bare(own.card, own.network.value().numbers(), name());
    const std::string edge = std::to_string(card().input),
                      window = std::to_string(card().input * card().shrink);
    return {
        options.form == "onnx" ? to_onnx({std::move(bare)}) : bare.torchscript(), edge + " px",
        "It gives the logits of each pixel of a square of " + window + " px" +
            (card().shrink > 1 ? ", which you shrink to " + edge + " px" : "") +
            (task_of(card().target).has_depths ? ", and after the classes that of its depth" : "") +
            (card().half_turn ? ". Unlike the model, it does not average two views" : "") +
            ". For whole images, export it as portable.\n"};
  }

  // Its graph has nothing of the sources that could be forgotten.
  Portable portable(const PortableRequest& request, bool /*forgets_sources*/) const override {
    return make_portable(copy(), request);
  }

  std::vector<Colour> colours() const override {
    std::vector<Colour> all(card().classes.size());
    std::ranges::transform(classifier_.palette(), all.begin(), &PaletteEntry::colour);
    return all;
  }

 private:
  PixelClassifier copy() const {
    return pixel_classifier_of(rounds::read_weights(rounds::parse_weights(classifier_.weights())),
                               name());
  }

  PixelClassifier classifier_;
  const double seconds_ = seconds_of_pixel(classifier_);
};

}  // namespace

std::unique_ptr<Method> method_of_pixels(const std::string& name, rounds::ModelWeights weights,
                                         std::optional<Precision> precision) {
  return std::make_unique<PixelMethod>(name, std::move(weights), precision);
}

}  // namespace frag::trainer
