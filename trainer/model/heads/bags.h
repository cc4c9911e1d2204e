// SPDX-License-Identifier: Apache-2.0
//
// The features and labels that heads learn from. Each item has a bag of views at each scale.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <span>
#include <vector>

#include "trainer/model/heads/fitting.h"

namespace frag::trainer {

// A selection of items, by their indices.
using ItemRows = std::vector<std::uint32_t>;

// Returns the indices from 0 to `count` - 1.
ItemRows all_rows(std::size_t count);

template <class Test>
ItemRows rows_where(const ItemRows& rows, const Test& test) {
  ItemRows some;
  std::ranges::copy_if(rows, std::back_inserter(some), test);
  return some;
}

// A contiguous range within a row of features, such as those of some depths. By default, all.
struct FeatureRange {
  std::size_t first = 0, count = std::dynamic_extent;

  std::span<const float> of(std::span<const float> row) const { return row.subspan(first, count); }
};

// The features of each item's views at one scale. An item without views is not computed yet.
class Bags {
 public:
  // Whether to store every view, which only attention needs, or only each item's mean.
  enum class Keeping { views, means };

  explicit Bags(std::size_t width, Keeping keeping = Keeping::views)
      : width_(width), keeping_(keeping) {}

  // Stores or replaces the features of an item. `views` is [views, width], row by row.
  void set(std::size_t item, std::span<const float> views);
  void add(std::span<const float> views) { set(views_.size(), views); }
  // Returns a copy that has only the features in `range`.
  Bags narrowed(FeatureRange range) const;

  std::size_t width() const { return width_; }
  bool has(std::size_t item) const { return item < views_.size() && !views_[item].empty(); }
  // Returns the item's features, [views, width]. With Keeping::means, the mean is the only row.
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

  // Returns a weight per row, with the mean 1. Unless `natural`, the weights balance the classes.
  std::vector<float> weights(const ItemRows& rows) const;
  // Returns one weighted example per row, which points to the item's mean features in `bags`.
  Examples examples(const Bags& bags, const ItemRows& rows, FeatureRange range = {}) const;
  // Returns one weighted example per row, which points to all views of the item in `bags`.
  Examples examples_of_views(const Bags& bags, const ItemRows& rows) const;
};

}  // namespace frag::trainer
