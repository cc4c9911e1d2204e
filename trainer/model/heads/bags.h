// SPDX-License-Identifier: Apache-2.0
//
// The features that heads learn from: for each item, a bag of views at each scale. Values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <span>
#include <vector>

#include "trainer/model/heads/fitting.h"

namespace frag::trainer {

// Numbers of items.
using ItemRows = std::vector<std::uint32_t>;

// From 0 to `count` - 1.
ItemRows all_rows(std::size_t count);

template <class Test>
ItemRows rows_where(const ItemRows& rows, const Test& test) {
  ItemRows some;
  std::ranges::copy_if(rows, std::back_inserter(some), test);
  return some;
}

// Neighbouring features, such as those of some depths. By default, all.
struct FeatureRange {
  std::size_t first = 0, count = std::dynamic_extent;

  std::span<const float> of(std::span<const float> row) const { return row.subspan(first, count); }
};

// The views of items at one scale. An item has at least one, or is not computed yet.
class Bags {
 public:
  // Only attention needs each view.
  enum class Keeping { views, means };

  explicit Bags(std::size_t width, Keeping keeping = Keeping::views)
      : width_(width), keeping_(keeping) {}

  // `views` is [views, width] row by row.
  void set(std::size_t item, std::span<const float> views);
  void add(std::span<const float> views) { set(views_.size(), views); }
  // A copy with these features alone.
  Bags narrowed(FeatureRange range) const;

  std::size_t width() const { return width_; }
  bool has(std::size_t item) const { return item < views_.size() && !views_[item].empty(); }
  // With Keeping::means, the mean is the only one.
  std::span<const float> views(std::size_t item) const { return views_[item]; }
  std::span<const float> mean(std::size_t item) const {
    return means_[item].empty() ? views_[item] : means_[item];
  }

 private:
  std::size_t width_;
  Keeping keeping_;
  std::vector<std::vector<float>> views_, means_;  // a single view needs no mean
};

struct Labels {
  std::size_t classes = 0;
  std::vector<std::uint32_t> of_items;
  bool natural = false;  // classes count by their frequency, not equally

  // For each row, with the mean 1. Unless `natural`, the classes that occur have equal sums.
  std::vector<float> weights(const ItemRows& rows) const;
  // With those weights, and with the mean view of each item.
  Examples examples(const Bags& bags, const ItemRows& rows, FeatureRange range = {}) const;
  // The same with all views.
  Examples examples_of_views(const Bags& bags, const ItemRows& rows) const;
};

}  // namespace frag::trainer
