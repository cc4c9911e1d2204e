// SPDX-License-Identifier: Apache-2.0
//
// The confusion matrix of maps, and the measures that follow from it. A value.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

namespace frag::trainer {

// A confusion matrix: the number of pixels for each label and predicted class.
class PixelCounts {
 public:
  explicit PixelCounts(std::size_t classes) : classes_(classes), counts_(classes * classes) {}

  void add(std::size_t label, std::size_t predicted, double pixels = 1) {
    counts_[label * classes_ + predicted] += pixels;
  }
  void add(const PixelCounts& more);

  std::size_t classes() const { return classes_; }
  double at(std::size_t label, std::size_t predicted) const {
    return counts_[label * classes_ + predicted];
  }
  double all() const;
  double labelled(std::size_t c) const;
  double predicted(std::size_t c) const;
  double accuracy() const;
  // The intersection over union of class `c`. Absent if no pixel has that label.
  std::optional<double> iou(std::size_t c) const;
  double mean_iou() const;

 private:
  std::size_t classes_;
  std::vector<double> counts_;
};

// The Dice coefficient that goes with an IoU.
inline double dice_of(double iou) {
  return 2 * iou / (1 + iou);
}

}  // namespace frag::trainer
