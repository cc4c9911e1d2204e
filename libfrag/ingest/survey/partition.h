// SPDX-License-Identifier: Apache-2.0
//
// Divisions of sources into parts, such as classes or groups. Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <type_traits>
#include <unordered_map>
#include <vector>

#include "libfrag/dataset/split/united_groups.h"

namespace frag {

// For each source, the index of the first source of its part. Equal divisions are equal vectors.
using Partition = std::vector<std::uint32_t>;

// Partitions the indices below `sources`, so that those with equal key_of(index) are one part.
template <class KeyOf>
Partition partition_by(std::size_t sources, const KeyOf& key_of) {
  using Key = decltype(key_of(0U));
  std::conditional_t<std::is_default_constructible_v<std::hash<Key>>,
                     std::unordered_map<Key, std::uint32_t>, std::map<Key, std::uint32_t>>
      first_of;
  Partition parts(sources);
  for (std::uint32_t i = 0; i < sources; ++i)
    parts[i] = first_of.try_emplace(key_of(i), i).first->second;
  return parts;
}

template <class Value>
Partition partition_of(const std::vector<Value>& values) {
  return partition_by(values.size(), [&](std::uint32_t i) { return values[i]; });
}

std::size_t count_parts(const Partition& parts);
// Pairs each source with the first one of its part, for unite_groups().
std::vector<SourcePair> pairs_of(const Partition& parts);

// The partition in which sources share a part only if they do in both `one` and `other`.
Partition intersected(const Partition& one, const Partition& other);
// The partition that merges all parts of `one` and `other` that share a source, transitively.
Partition united(const Partition& one, const Partition& other);
// Whether each part of `fine` lies within one of `coarse`.
bool refines(const Partition& fine, const Partition& coarse);

}  // namespace frag
