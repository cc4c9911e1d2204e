// SPDX-License-Identifier: Apache-2.0
//
// Evaluates a classifier on a split of a dataset, with images prepared as `predict` does.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "libfrag/fetch/access.h"
#include "trainer/evaluation/evaluation.h"
#include "trainer/model/classifier.h"

namespace frag::trainer {

struct EvaluationRequest {
  std::string split = "test";
  std::optional<std::uint64_t> count = {};  // fragments; default: all, but at most 3000
  std::uint64_t seed = kEvaluationSeed;     // for the sample and for the intervals' resampling
  // by_class samples all classes equally; none keeps their frequencies in the split.
  Balance balance = Balance::by_class;
  int views = 1;        // mirrored or turned views of each fragment that are averaged
  bool as_cut = false;  // use the dataset's fragments, even if training cut them otherwise
  std::optional<Precision> precision = {};
  double target_accuracy = kDefaultTargetAccuracy;  // wanted of the confident answers
};

struct Measurement : Evaluation {
  // The items of the trial as the network saw them, if they are fragments.
  std::optional<FragmentSet> fragments;
  // Reads the image of an item of the trial, for reports. The Access must still exist.
  std::function<Image(std::size_t item)> image_of;
};

// Packs the classifier and evaluates it on a sample of fragments or, if it has views, on all images
// or groups of the split. Classes are matched by name. Errc::bad_input for a class that the
// classifier lacks, for a damaged image, and for views on tars or on classes within images.
Measurement measure(Classifier& classifier, Access& access, const EvaluationRequest& request);

}  // namespace frag::trainer
