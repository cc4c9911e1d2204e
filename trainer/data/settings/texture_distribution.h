// SPDX-License-Identifier: Apache-2.0
//
// What a network's training fragments look like, so that others can be told from them
// (trainer/data/texture.h).
#pragma once

#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::trainer {

// A normal distribution of n texture features.
struct TextureDistribution {
  std::vector<double> mean;       // [n]
  std::vector<double> precision;  // [n, n]: the inverse of the covariance
  double limit = 0;               // Mahalanobis distance that 1 in 100 training fragments exceeds

  bool operator==(const TextureDistribution&) const = default;
};

Json to_json(const TextureDistribution& distribution);

// Throws Errc::bad_input that begins with `what`.
TextureDistribution texture_distribution_from_json(const Json& json, const std::string& what);

}  // namespace frag::trainer
