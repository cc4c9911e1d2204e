// SPDX-License-Identifier: Apache-2.0
//
// What a Model does in the way of its kind. Only opening a model asks which kind that is.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "frag/model.h"
#include "libfrag/weights/model_weights.h"
#include "trainer/api/predict_run.h"
#include "trainer/model/portable/portable.h"
#include "trainer/report/figures.h"
#include "trainer/report/report.h"

namespace frag::trainer {

// What it has shown on labelled images.
struct Tested {
  frag::Verdict verdict;
  std::string measures;  // lines that come before the verdict
  Json json;
  std::string table;  // CSV, with a row for each item
};

struct ReportPage {
  std::string html;
  std::optional<frag::Verdict> verdict;
  std::vector<std::string> warnings;
  std::vector<Figure> figures{};  // only if the options name a folder for them
};

struct ExportedFile {
  std::string bytes;
  std::string input;     // in a few words
  std::string advice{};  // lines on how to prepare that input
};

class Method {
 public:
  Method() = default;
  virtual ~Method() = default;
  Method(const Method&) = delete;
  Method& operator=(const Method&) = delete;

  virtual const ModelCard& card() const = 0;
  virtual std::string unit() const = 0;
  virtual std::optional<frag::Verdict> verdict() const = 0;

  virtual Predictions predict(const PredictInput& input, const PredictOptions& options) = 0;
  virtual Tested evaluate(const std::vector<std::string>& places, const EvaluateOptions& options,
                          const EvaluationRequest& request) = 0;
  // `report` has the title, the card and the record.
  virtual ReportPage report(Report report, const ModelReportOptions& options,
                            const EvaluationRequest& request) = 0;
  virtual ExportedFile exported(const ExportOptions& options) const = 0;
  virtual Portable portable(const PortableRequest& request, bool forgets_sources) const = 0;
  // Of its classes on maps.
  virtual std::vector<Colour> colours() const = 0;
  // That section of a report on its stored verdict.
  virtual std::string methods(Report report) const = 0;
};

// `name` is the model's path as the user wrote it.
std::unique_ptr<Method> method_of_images(const std::string& name, rounds::ModelWeights weights,
                                         std::optional<Precision> precision);
std::unique_ptr<Method> method_of_pixels(const std::string& name, rounds::ModelWeights weights,
                                         std::optional<Precision> precision);

}  // namespace frag::trainer
