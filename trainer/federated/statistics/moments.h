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

// A feature is rounded to a multiple of 1 / this.
inline constexpr double kFeatureUnit = 4096;

struct MomentShape {
  std::size_t classes = 0, scales = 0, width = 0;  // `width` features per scale
  std::uint32_t folds = 2;
  std::vector<std::size_t> depth_widths{};  // they add up to `width`; empty without depths

  std::size_t features() const { return scales * width; }
  // How many features each triangle of products covers, in their order.
  std::vector<std::size_t> triangles() const;
  std::size_t per_fold() const;
  std::size_t length() const { return folds * per_fold(); }
};

class Moments {
 public:
  explicit Moments(const MomentShape& shape) : shape_(shape), numbers_(shape.length()) {}
  // Errc::bad_input unless the numbers fit the shape and counts are not negative.
  Moments(MomentShape shape, std::vector<std::int64_t> numbers);

  // Adds an image: its mean features of each scale, one scale after the other. Errc::bad_input if a
  // total of such moments could overflow.
  void add(std::span<const float> features, std::uint32_t label, std::uint32_t fold);

  const MomentShape& shape() const { return shape_; }
  std::span<const std::int64_t> of_fold(std::uint32_t fold) const {
    return std::span(numbers_).subspan(fold * shape_.per_fold(), shape_.per_fold());
  }
  // Of each class, in all folds.
  std::vector<std::int64_t> counts() const;
  std::vector<std::int64_t> numbers() && { return std::move(numbers_); }

 private:
  MomentShape shape_;
  std::vector<std::int64_t> numbers_;
  double bound_ = 0;  // of all that add() has summed
};

}  // namespace frag::trainer
