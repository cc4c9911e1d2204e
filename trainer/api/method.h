// SPDX-License-Identifier: Apache-2.0
//
// The part of a Model that differs between classifiers of images and of pixels. Only opening a
// model asks which kind it is.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "frag/model.h"
#include "libfrag/weights/model_weights.h"
#include "trainer/model/portable/portable.h"
#include "trainer/prediction/predict_run.h"
#include "trainer/report/report.h"

namespace frag::trainer {

// The result of evaluating a model on labelled images.
class Test {
 public:
  Test() = default;
  virtual ~Test() = default;
  Test(const Test&) = delete;
  Test& operator=(const Test&) = delete;

  virtual const Trial& trial() const = 0;
  virtual const Verdict& verdict() const = 0;
  virtual std::vector<std::string> warnings() const = 0;
  // Returns the lines of metrics that are printed before the verdict.
  virtual std::string measures() const { return ""; }
  virtual Json json() const = 0;
  // Fills `report` with all that its page shows of this test, which must outlive the report.
  virtual void add_to(Report& report) const = 0;
};

struct ExportedFile {
  std::string bytes;
  std::string input;     // the model's input in a few words, such as "input 64x64 px"
  std::string advice{};  // lines on how to prepare that input
};

class Method {
 public:
  explicit Method(std::string name) : name_(std::move(name)) {}
  virtual ~Method() = default;
  Method(const Method&) = delete;
  Method& operator=(const Method&) = delete;

  // The model's path as the user wrote it.
  const std::string& name() const { return name_; }
  virtual const ModelCard& card() const = 0;
  // Returns the verdict that training has stored in the model card; absent if there is none.
  std::optional<Verdict> verdict() const {
    if (card().verdict.is_null()) return std::nullopt;
    return verdict_of_figures(card().verdict, card().classes, name_);
  }

  virtual Predictions predict(const PredictInput& input, const PredictOptions& options) = 0;
  virtual std::unique_ptr<Test> test(const std::vector<std::string>& places,
                                     const EvaluateOptions& options,
                                     const EvaluationRequest& request) = 0;
  virtual ExportedFile exported(const ExportOptions& options) const = 0;
  virtual Portable portable(const PortableRequest& request, bool forgets_sources) const = 0;
  // Returns the colour of each class on maps.
  virtual std::vector<Colour> colours() const = 0;

 private:
  const std::string name_;
};

std::unique_ptr<Method> method_of_images(const std::string& name, rounds::ModelWeights weights,
                                         std::optional<Precision> precision);
std::unique_ptr<Method> method_of_pixels(const std::string& name, rounds::ModelWeights weights,
                                         std::optional<Precision> precision);

}  // namespace frag::trainer
