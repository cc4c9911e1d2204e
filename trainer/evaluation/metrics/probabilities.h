// SPDX-License-Identifier: Apache-2.0
//
// A network's probabilities for fragments, row by row, and the class that each row predicts.
#pragma once

#include <cmath>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <vector>

namespace frag::trainer {

// A view of [size, classes] probabilities, row by row: each in [0, 1], rows sum to 1, no NaN. The
// numbers must outlive the view.
class Probabilities {
 public:
  // Throws Errc::internal if `values` does not consist of complete, non-empty rows.
  Probabilities(std::span<const float> values, std::size_t classes);

  std::size_t size() const { return values_.size() / classes_; }
  std::size_t classes() const { return classes_; }
  // `i` in [0, size()).
  std::span<const float> row(std::size_t i) const {
    return values_.subspan(i * classes_, classes_);
  }

 private:
  std::span<const float> values_;
  std::size_t classes_;
};

// The class of the largest probability of every row; the lowest number among equals.
std::vector<std::uint32_t> most_probable(const Probabilities& probabilities);

// The mean of -ln of each row's probability for its label, a number below classes(); 0 for no rows.
// Probabilities below the smallest normal float count as that float, so this is the largest
// possible mean.
inline const double kLargestCrossEntropy =
    -std::log(static_cast<double>(std::numeric_limits<float>::min()));
double cross_entropy(const Probabilities& probabilities, std::span<const std::uint32_t> labels);

// Rows with one 1 and otherwise 0: a classifier without doubt. `predicted` are numbers below
// `classes`.
std::vector<float> one_hot(std::span<const std::uint32_t> predicted, std::size_t classes);

}  // namespace frag::trainer
