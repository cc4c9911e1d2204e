// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/settings/texture_distribution.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/error.h"

namespace frag::trainer {

Json to_json(const TextureDistribution& distribution) {
  return {{"mean", distribution.mean},
          {"precision", distribution.precision},
          {"limit", distribution.limit}};
}

TextureDistribution texture_distribution_from_json(const Json& json, const std::string& what) {
  TextureDistribution distribution{
      .mean = json_get<std::vector<double>>(json, "mean", what),
      .precision = json_get<std::vector<double>>(json, "precision", what),
      .limit = json_get<double>(json, "limit", what)};
  const auto finite = [](double number) { return std::isfinite(number); };
  const std::size_t size = distribution.mean.size();
  if (distribution.precision.size() != size * size || !(distribution.limit > 0) ||
      !std::all_of(distribution.mean.begin(), distribution.mean.end(), finite) ||
      !std::all_of(distribution.precision.begin(), distribution.precision.end(), finite))
    throw Error(Errc::bad_input, what +
                                     ": n means, n x n precisions and a limit above 0 belong "
                                     "together");
  return distribution;
}

}  // namespace frag::trainer
