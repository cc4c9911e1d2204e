// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/settings/host_list.h"

#include <algorithm>

namespace frag::trainer {

std::optional<std::string> first_host(std::string_view list) {
  constexpr std::string_view kSeparators = ", \t\n";
  std::string name;
  std::size_t at = std::min(list.find_first_not_of(kSeparators), list.size());
  for (; at < list.size() && !kSeparators.contains(list[at]); ++at) {
    if (list[at] == ']') return std::nullopt;
    if (list[at] != '[') {
      name += list[at];
      continue;
    }
    const std::size_t end = list.find_first_not_of("0123456789,-", at + 1);
    if (end == std::string_view::npos || list[end] != ']') return std::nullopt;
    const std::size_t digits = list.find_first_of(",-]", at) - at - 1;
    if (digits == 0) return std::nullopt;
    name += list.substr(at + 1, digits);
    at = end;
  }
  if (name.empty()) return std::nullopt;
  return name;
}

}  // namespace frag::trainer
