// SPDX-License-Identifier: Apache-2.0
#include "trainer/federated/statistics/moments.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/error.h"
#include "libfrag/secure_aggregation/total.h"

namespace frag::trainer {

std::vector<std::size_t> MomentShape::triangles() const {
  if (depth_widths.empty()) return {features()};
  std::vector<std::size_t> all;
  for (std::size_t scale = 0; scale < scales; ++scale)
    all.insert(all.end(), depth_widths.begin(), depth_widths.end());
  return all;
}

std::size_t MomentShape::per_fold() const {
  std::size_t count = classes * (1 + features());
  for (const std::size_t edge : triangles()) count += edge * (edge + 1) / 2;
  return count;
}

Moments::Moments(MomentShape shape, std::vector<std::int64_t> numbers)
    : shape_(std::move(shape)), numbers_(std::move(numbers)) {
  bool fits = numbers_.size() == shape_.length();
  for (std::uint32_t fold = 0; fits && fold < shape_.folds; ++fold)
    fits = std::ranges::min(of_fold(fold).first(shape_.classes)) >= 0;
  if (!fits) throw Error(Errc::bad_input, "the total does not hold sums of features");
}

void Moments::add(std::span<const float> features, std::uint32_t label, std::uint32_t fold) {
  const std::size_t size = shape_.features();
  if (features.size() != size || label >= shape_.classes || fold >= shape_.folds)
    throw Error(Errc::bad_input, "the encoder gives other features than the job says");
  double largest = 1;
  for (const float one : features)
    largest = std::isfinite(one) ? std::max(largest, std::abs(one) * kFeatureUnit + 1) : HUGE_VAL;
  bound_ += largest * largest;
  if (bound_ > static_cast<double>(sums::kLargestNumber)) {
    throw Error(Errc::bad_input,
                "the features are too large or too many to be summed in 64 bits; use another "
                "encoder, or fewer images");
  }
  std::vector<std::int64_t> rounded(size);
  std::ranges::transform(features, rounded.begin(),
                         [](float one) { return std::llround(one * kFeatureUnit); });
  std::int64_t* const counts = &numbers_[fold * shape_.per_fold()];
  std::int64_t* const of_class = counts + shape_.classes + label * size;
  std::int64_t* products = counts + shape_.classes * (1 + size);
  ++counts[label];
  for (std::size_t i = 0; const std::size_t edge : shape_.triangles()) {
    for (const std::size_t end = i + edge; i < end; ++i) {
      const std::int64_t factor = rounded[i];
      of_class[i] += factor;
      for (std::size_t j = i; j < end; ++j) *products++ += factor * rounded[j];
    }
  }
}

std::vector<std::int64_t> Moments::counts() const {
  std::vector<std::int64_t> all(shape_.classes);
  for (std::uint32_t fold = 0; fold < shape_.folds; ++fold)
    std::ranges::transform(all, of_fold(fold).first(all.size()), all.begin(), std::plus());
  return all;
}

}  // namespace frag::trainer
