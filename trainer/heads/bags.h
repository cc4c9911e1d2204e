// SPDX-License-Identifier: Apache-2.0
//
// The features that heads learn from: for each item, a bag of views at each scale. Values.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "trainer/heads/fitting.h"

namespace frag::trainer {

// Numbers of items.
using ItemRows = std::vector<std::uint32_t>;

// The views of all items at one scale. Each item has at least one.
class Bags {
 public:
  explicit Bags(std::size_t width) : width_(width) {}

  // The next item: [views, width] row by row.
  void add(std::span<const float> views) {
    const std::size_t count = views.size() / width_;
    values_.insert(values_.end(), views.begin(), views.end());
    ends_.push_back(values_.size());
    means_.resize(means_.size() + width_);
    const std::span<float> mean = std::span(means_).last(width_);
    for (std::size_t i = 0; i < views.size(); ++i)
      mean[i % width_] += views[i] / static_cast<float>(count);
  }

  std::size_t width() const { return width_; }
  std::size_t all_views() const { return values_.size() / width_; }
  std::span<const float> views(std::size_t item) const {
    return std::span(values_).subspan(ends_[item], ends_[item + 1] - ends_[item]);
  }
  std::span<const float> mean(std::size_t item) const {
    return std::span(means_).subspan(item * width_, width_);
  }

 private:
  std::size_t width_;
  std::vector<float> values_, means_;
  std::vector<std::size_t> ends_{0};
};

struct Labels {
  std::size_t classes = 0;
  std::vector<std::uint32_t> of_items;

  // For each row. The classes that occur have equal sums, and the mean is 1.
  std::vector<float> balancing_weights(const ItemRows& rows) const;
  // With those weights, and with the mean view or all views of each item.
  Examples examples(const Bags& bags, const ItemRows& rows, bool all_views = false) const;
};

}  // namespace frag::trainer
