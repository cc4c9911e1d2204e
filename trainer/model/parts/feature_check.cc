// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/parts/feature_check.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "libfrag/base/text.h"

namespace frag::trainer {
namespace {

// A difference may be either share of these root mean squares. The second is for rows that hardly
// differ, such as those of blank glass.
struct Tolerance {
  double of_deviation, of_features;
};

// In 32 bits it allows for a GPU that rounds its factors to 10 bits (TF32). With fewer bits, honest
// processors differ by a tenth of the deviation or more, so only gross errors show.
Tolerance tolerance_of(Precision precision) {
  return precision == Precision::full ? Tolerance{0.04, 0.004} : Tolerance{0.6, 0.15};
}

}  // namespace

std::string fault_of_features(std::span<const float> rows, std::size_t row,
                              std::span<const float> own, Precision precision) {
  const std::size_t width = own.size();
  const std::size_t count = rows.size() / width;
  std::vector<double> mean(width);
  for (std::size_t i = 0; i < rows.size(); ++i)
    mean[i % width] += rows[i] / static_cast<double>(count);
  double spread = 0, size = 0, difference = 0;
  for (std::size_t i = 0; i < rows.size(); ++i) spread += std::pow(rows[i] - mean[i % width], 2);
  for (std::size_t k = 0; k < width; ++k) {
    size += std::pow(static_cast<double>(own[k]), 2);
    difference += std::pow(static_cast<double>(rows[row * width + k]) - own[k], 2);
  }
  // Huge wrong numbers in other rows must not widen the yardstick.
  const double deviation = std::sqrt(std::min(spread / static_cast<double>(count), size));
  const Tolerance tolerance = tolerance_of(precision);
  const double limit =
      std::max(tolerance.of_deviation * deviation, tolerance.of_features * std::sqrt(size));
  if (std::sqrt(difference) <= limit) return {};
  return "the features of a view that its owner has computed again differ " +
         (limit > 0 ? format_fixed(std::sqrt(difference) / limit, 1) +
                          " times as much as rounding can explain"
                    : "from zero");
}

}  // namespace frag::trainer
