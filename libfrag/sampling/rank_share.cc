// SPDX-License-Identifier: Apache-2.0
#include "libfrag/sampling/rank_share.h"

#include <algorithm>
#include <compare>
#include <numeric>
#include <set>
#include <unordered_map>
#include <unordered_set>
#include <utility>

namespace frag {
namespace {

// The number of classes if they take turns in a fixed order; else 0.
std::uint64_t period_of(std::span<const std::uint32_t> classes) {
  std::unordered_set<std::uint32_t> seen;
  std::size_t period = 0;
  while (period < classes.size() && seen.insert(classes[period]).second) ++period;
  const auto later = classes.subspan(period);
  return std::equal(later.begin(), later.end(), classes.begin()) ? period : 0;
}

// Steps of `ranks` meet one of `common` sets of classes, all of them in period / common steps.
// Then the rank swaps places with a neighbour, which had the next set.
std::vector<std::uint64_t> share_of_turns(std::uint64_t size, std::uint64_t period,
                                          std::uint64_t rank, std::uint64_t ranks) {
  const std::uint64_t common = std::gcd(period, ranks);
  std::vector<std::uint64_t> positions;
  for (std::uint64_t step = 0;; ++step) {
    const std::uint64_t swaps = step / (period / common);
    const std::uint64_t position = step * ranks + rank - rank % common + (rank + swaps) % common;
    if (position >= size) return positions;
    positions.push_back(position);
  }
}

// A rank in the queue for a class.
struct Waiting {
  std::uint64_t count = 0;  // fragments of the class that it has
  std::uint64_t since = 0;  // the position after the last of them
  std::uint64_t rank = 0;

  auto operator<=>(const Waiting&) const = default;
};

std::vector<std::uint64_t> share_by_need(std::span<const std::uint32_t> classes, std::uint64_t rank,
                                         std::uint64_t ranks) {
  std::unordered_map<std::uint32_t, std::set<Waiting>> queues;
  std::vector<std::uint64_t> sizes(ranks), positions;
  for (std::uint64_t position = 0; position < classes.size(); ++position) {
    std::set<Waiting>& queue = queues[classes[position]];
    while (queue.size() < ranks) queue.insert({.rank = queue.size()});
    const auto is_free = [&](const Waiting& one) { return sizes[one.rank] == position / ranks; };
    auto first = queue.extract(std::find_if(queue.begin(), queue.end(), is_free));
    Waiting& chosen = first.value();
    ++sizes[chosen.rank];
    ++chosen.count;
    chosen.since = position + 1;
    if (chosen.rank == rank) positions.push_back(position);
    queue.insert(std::move(first));
  }
  return positions;
}

}  // namespace

std::vector<std::uint64_t> positions_of_rank(std::span<const std::uint32_t> classes,
                                             std::uint64_t rank, std::uint64_t ranks) {
  const std::uint64_t period = ranks == 1 ? 1 : period_of(classes);
  return period > 0 ? share_of_turns(classes.size(), period, rank, ranks)
                    : share_by_need(classes, rank, ranks);
}

std::vector<std::uint32_t> classes_in(const Catalog& catalog, const SampleList& list) {
  std::vector<std::uint32_t> classes(list.size());
  for (std::uint64_t position = 0; position < list.size(); ++position)
    classes[position] = catalog.class_of(list.at(position)).value_or(kNoClass);
  return classes;
}

}  // namespace frag
