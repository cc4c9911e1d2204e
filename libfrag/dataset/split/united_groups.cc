// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/split/united_groups.h"

#include <map>
#include <numeric>
#include <string_view>

namespace frag {

std::vector<std::string> unite_groups(std::span<const std::string> groups,
                                      std::span<const SourcePair> pairs) {
  // A forest; the root of a tree is its first source.
  std::vector<std::uint32_t> parents(groups.size());
  std::iota(parents.begin(), parents.end(), 0U);
  const auto root_of = [&parents](std::uint32_t source) {
    while (parents[source] != source) source = parents[source] = parents[parents[source]];
    return source;
  };
  const auto unite = [&](std::uint32_t one, std::uint32_t other) {
    const std::uint32_t a = root_of(one), b = root_of(other);
    parents[std::max(a, b)] = std::min(a, b);
  };
  std::map<std::string_view, std::uint32_t> first_of;
  for (std::uint32_t i = 0; i < groups.size(); ++i)
    unite(first_of.emplace(groups[i], i).first->second, i);
  for (const auto& [first, second] : pairs) unite(first, second);
  std::vector<std::string> united;
  united.reserve(groups.size());
  for (std::uint32_t i = 0; i < groups.size(); ++i) united.push_back(groups[root_of(i)]);
  return united;
}

}  // namespace frag
