// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/heads/bags.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <numeric>
#include <utility>

namespace frag::trainer {

ItemRows all_rows(std::size_t count) {
  ItemRows rows(count);
  std::iota(rows.begin(), rows.end(), 0);
  return rows;
}

void Bags::set(std::size_t item, std::span<const float> views) {
  views_.resize(std::max(views_.size(), item + 1));
  means_.resize(views_.size());
  const std::size_t count = views.size() / width_;
  std::vector<float> sum(count > 1 ? width_ : 0);
  for (std::size_t view = 0; view < count; ++view) {
    for (std::size_t i = 0; i < sum.size(); ++i)
      sum[i] += views[view * width_ + i] / static_cast<float>(count);
  }
  if (keeping_ == Keeping::means && count > 1) {
    views_[item] = std::exchange(sum, {});
  } else {
    views_[item].assign(views.begin(), views.end());
  }
  means_[item] = std::move(sum);
}

Bags Bags::narrowed(FeatureRange range) const {
  Bags narrow(std::min(range.count, width_ - range.first));
  for (const std::vector<float>& all : views_) {
    std::vector<float> some;
    for (std::size_t first = 0; first < all.size(); first += width_)
      std::ranges::copy(range.of({&all[first], width_}), std::back_inserter(some));
    narrow.add(some);
  }
  return narrow;
}

std::vector<float> Labels::weights(const ItemRows& rows) const {
  std::vector<float> all(rows.size(), 1);
  if (natural) return all;
  std::map<std::uint32_t, std::size_t> counts;
  for (const std::uint32_t row : rows) ++counts[of_items[row]];
  std::ranges::transform(rows, all.begin(), [&](std::uint32_t row) {
    return static_cast<float>(rows.size()) /
           static_cast<float>(counts.size() * counts[of_items[row]]);
  });
  return all;
}

Examples Labels::examples(const Bags& bags, const ItemRows& rows, FeatureRange range) const {
  Examples some{.classes = classes,
                .width = std::min(range.count, bags.width() - range.first),
                .weights = weights(rows)};
  for (const std::uint32_t row : rows) {
    some.features.push_back(range.of(bags.mean(row)));
    some.targets.push_back(of_items[row]);
  }
  return some;
}

Examples Labels::examples_of_views(const Bags& bags, const ItemRows& rows) const {
  Examples some = examples(bags, rows);
  for (std::size_t i = 0; i < rows.size(); ++i) some.features[i] = bags.views(rows[i]);
  return some;
}

}  // namespace frag::trainer
