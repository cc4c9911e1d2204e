// SPDX-License-Identifier: Apache-2.0
//
// From images to a classifier and a verdict, with the parts of cut, check, embed and eval
// (docs/reference/auto.md).
#pragma once

#include <vector>

#include "trainer/auto/task/request.h"
#include "trainer/evaluation/verdict/verdict.h"

namespace frag::trainer {

struct MadeClassifier {
  Verdict verdict;
  std::vector<SkippedImage> skipped;
  Json record;  // the content of auto.json
};

// Tells what make_classifier() would do, and returns that with the keys of auto.json that are known
// by then. It cuts the images into a temporary folder, and learns nothing.
Json plan_classifier(AutoRequest request);

// Writes the model's folder. Notes, warnings and images
// that are left out are told as events at once. After an error or a stop signal, the
// same request continues with the features and rounds that were kept.
MadeClassifier make_classifier(const AutoRequest& request);

}  // namespace frag::trainer
