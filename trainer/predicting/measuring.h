// SPDX-License-Identifier: Apache-2.0
//
// A classifier with views, measured on the images of a split. It sees them as `predict` does.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "trainer/evaluation/evaluation.h"
#include "trainer/viewing/classifier.h"
#include "trainer/viewing/view_encoder.h"

namespace frag::trainer {

struct ViewEvaluation {
  // Each of its fragments stands for an image, or for a group if the classifier takes groups.
  Evaluation evaluation;
  std::string table;  // held_out_csv()
};

// Measures all images of the split. `folder` as for ViewEncoder.
// Errc::bad_input for a class that the classifier lacks, classes within images, or a damaged image.
ViewEvaluation evaluate_views(Classifier& classifier, std::shared_ptr<const SourceStore> store,
                              const EvaluationRequest& request,
                              std::optional<EncoderFolder> folder);

}  // namespace frag::trainer
