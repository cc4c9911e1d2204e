// SPDX-License-Identifier: Apache-2.0
//
// Tries any classifier on a split of a dataset. It prepares images as `predict` does.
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
  std::optional<std::uint64_t> count = {};  // default: as many as there are, at most 3000
  std::uint64_t seed = kEvaluationSeed;     // for the sample and for the intervals' resampling
  // by_class, or none: classes as frequent as in the split.
  Balance balance = Balance::by_class;
  int views = 1;        // of each fragment, as in Network::probabilities
  bool as_cut = false;  // the dataset keeps its own preparation
  std::optional<Precision> precision = {};
  double target_accuracy = kUsualTargetAccuracy;  // as in Trial
};

struct Measurement : Evaluation {
  // The items of the trial as the network saw them, if they are fragments.
  std::optional<FragmentSet> fragments;
  // An item of the trial, for pages. It needs the Access.
  std::function<Image(std::size_t item)> image_of;
};

// Packs the network. The items are a sample of fragments or, if the classifier has views, all
// images or groups of the split. Classes are matched by name. Errc::bad_input for a class that the
// classifier lacks, for a damaged image, and for views on tars or on classes within images.
Measurement measure(Classifier& classifier, Access& access, const EvaluationRequest& request);

}  // namespace frag::trainer
