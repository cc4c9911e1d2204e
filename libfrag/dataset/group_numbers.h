// SPDX-License-Identifier: Apache-2.0
//
// Exports name a group by the number of its first source, since its name may be personal.
#pragma once

#include <cstdint>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "libfrag/dataset/source_table.h"

namespace frag {

// For each source, the index of its group's first source; empty if no group has several sources.
inline std::vector<std::uint32_t> first_sources_of_groups(const SourceTable& sources) {
  std::unordered_map<std::string_view, std::uint32_t> first;
  std::vector<std::uint32_t> numbers(sources.size());
  for (std::uint32_t i = 0; i < sources.size(); ++i)
    numbers[i] = first.try_emplace(sources.group(i), i).first->second;
  if (first.size() == sources.size()) return {};
  return numbers;
}

}  // namespace frag
