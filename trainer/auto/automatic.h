// SPDX-License-Identifier: Apache-2.0
//
// Runs `fragtrain auto`: from labelled images to a model and its verdict (docs/reference/auto.md).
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

// A dry run: logs what make_classifier() would do, and returns the keys of auto.json that are known
// by then. It cuts the images into a temporary folder, and trains nothing.
Json plan_classifier(AutoRequest request);

// Trains a model and writes its folder. Notes, warnings and skipped images are logged as they come.
// After an error or a stop signal, the same request resumes from the kept features and rounds.
MadeClassifier make_classifier(const AutoRequest& request);

}  // namespace frag::trainer
