// SPDX-License-Identifier: Apache-2.0
//
// Runs a prediction for each kind of model. `name` is the model's path as the user wrote it.
#pragma once

#include <string>

#include "trainer/model/predict/predictor.h"
#include "trainer/prediction/predict_run.h"

namespace frag::trainer {

// A classifier that is packed in `precision`, with a predictor for the `views` of the options.
struct ReadyClassifier {
  const std::string& name;
  Classifier& classifier;
  Predictor& predictor;
  Precision precision;
  std::span<const double> seconds;  // as ViewRows::seconds()
};

Predictions predict_images(const ReadyClassifier& model, const PredictInput& input,
                           const PredictOptions& options);
Predictions predict_pixels(const std::string& name, PixelClassifier& classifier,
                           double seconds_of_pixel, const PredictInput& input,
                           const PredictOptions& options);

}  // namespace frag::trainer
