// SPDX-License-Identifier: Apache-2.0
//
// The parts into which owners of releases 0.4.0 and 0.5.0 divide the prediction of a dataset.
#pragma once

#include <optional>

#include "trainer/distributed/worker/computed_part.h"
#include "trainer/model/predict/predictor.h"

namespace frag::trainer {

inline constexpr char kViewedParts[] = "classify";

// The options of `fragtrain predict` that decide the answers.
struct ViewingOptions {
  std::string angles = "0";
  double pixel_size = 0;
  bool as_cut = false;
  int symmetries = 1;
  std::optional<Precision> precision = {};
};

// Throws Errc::bad_input if `common` is not what such an owner sends.
ViewingOptions viewing_options(const Json& common);
// `classifier` has the job's weights, and is packed as those options say.
ComputedPart compute_viewings(Classifier& classifier, const PartInput& input);

}  // namespace frag::trainer
