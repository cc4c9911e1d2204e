// SPDX-License-Identifier: Apache-2.0
//
// Measures the masks or outlines of another program as if a model had predicted them.
#pragma once

#include <string>
#include <vector>

#include "frag/model.h"

namespace frag::trainer {

// Measures the given masks as frag::measure_masks() does, for a program without LibTorch.
Predictions measure_given_masks(const std::vector<std::string>& places, const std::string& masks,
                                const PredictOptions& options);

}  // namespace frag::trainer
