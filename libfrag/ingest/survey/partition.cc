// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/partition.h"

#include <string>

namespace frag {

std::size_t count_parts(const Partition& parts) {
  std::size_t count = 0;
  for (std::uint32_t i = 0; i < parts.size(); ++i) count += parts[i] == i ? 1 : 0;
  return count;
}

std::vector<SourcePair> pairs_of(const Partition& parts) {
  std::vector<SourcePair> pairs;
  for (std::uint32_t i = 0; i < parts.size(); ++i) {
    if (parts[i] != i) pairs.emplace_back(parts[i], i);
  }
  return pairs;
}

Partition intersected(const Partition& one, const Partition& other) {
  return partition_by(one.size(),
                      [&](std::uint32_t i) { return std::uint64_t{one[i]} << 32U | other[i]; });
}

Partition united(const Partition& one, const Partition& other) {
  std::vector<std::string> names;
  for (const std::uint32_t part : one) names.push_back(std::to_string(part));
  return partition_of(unite_groups(names, pairs_of(other)));
}

bool refines(const Partition& fine, const Partition& coarse) {
  for (std::size_t i = 0; i < fine.size(); ++i) {
    if (coarse[fine[i]] != coarse[i]) return false;
  }
  return true;
}

}  // namespace frag
