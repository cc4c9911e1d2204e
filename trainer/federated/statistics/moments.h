// SPDX-License-Identifier: Apache-2.0
//
// All that ridge regression needs of labelled features, as integers. So the moments of several
// sites add up to those of their pooled images, bit for bit and in any order (Fani et al.,
// "Accelerating heterogeneous federated learning with closed-form classifiers", 2024). A value.
//
// Each fold has: the count of each class; the sum of each class's features; and the upper triangle
// of the sum of their products, row by row. With depths, products would be too many, so there is a
// triangle for each depth of each scale, and none between them.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace frag::trainer {

// The fixed-point scale: a feature is multiplied by this number and rounded to an integer.
inline constexpr double kFeatureUnit = 4096;

struct MomentShape {
  std::size_t classes = 0, scales = 0, width = 0;  // `width` features per scale
  std::uint32_t folds = 2;
  std::vector<std::size_t> depth_widths{};  // they add up to `width`; empty without depths

  std::size_t features() const { return scales * width; }
  // The sizes, in order, of the blocks of features within which all pairwise products are summed.
  std::vector<std::size_t> triangles() const;
  std::size_t per_fold() const;
  std::size_t length() const { return folds * per_fold(); }
};

class Moments {
 public:
  explicit Moments(const MomentShape& shape) : shape_(shape), numbers_(shape.length()) {}
  // Wraps a total of moments. Errc::bad_input if it does not fit `shape` or has a negative count.
  Moments(MomentShape shape, std::vector<std::int64_t> numbers);

  // Adds one image, whose `features` are the means of each scale, concatenated. Errc::bad_input if
  // the arguments do not fit the shape, or if a total over sites could overflow.
  void add(std::span<const float> features, std::uint32_t label, std::uint32_t fold);

  const MomentShape& shape() const { return shape_; }
  std::span<const std::int64_t> of_fold(std::uint32_t fold) const {
    return std::span(numbers_).subspan(fold * shape_.per_fold(), shape_.per_fold());
  }
  // The number of images of each class, summed over all folds.
  std::vector<std::int64_t> counts() const;
  std::vector<std::int64_t> numbers() && { return std::move(numbers_); }

 private:
  MomentShape shape_;
  std::vector<std::int64_t> numbers_;
  double bound_ = 0;  // an upper bound on every sum that add() has made, to detect overflow
};

}  // namespace frag::trainer
