// SPDX-License-Identifier: Apache-2.0
//
// What a network reports besides its classes, for code that does not itself compute with LibTorch.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/base/error.h"

namespace frag::trainer {

// Thrown if a network's outputs are NaN or infinite, which means that its training has failed.
class NoNumbers : public Error {
 public:
  explicit NoNumbers(const std::string& message) : Error(Errc::bad_input, message) {}
};

// Heatmaps of where a network sees evidence for a class, at the size of its last feature maps.
struct ActivationMaps {
  std::int64_t edge = 0;      // 0: the model has no maps
  std::vector<float> values;  // [fragments, edge, edge], at least 0
};

}  // namespace frag::trainer
