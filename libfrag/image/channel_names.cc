// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/channel_names.h"

#include <algorithm>
#include <set>

namespace frag {

std::string name_of_mark(std::string name) {
  constexpr const char* kGaps = "_-./ ";
  if (name.ends_with('}')) name.resize(std::min(name.size(), name.find('[')));
  name.resize(std::min(name.size(), name.find('|')));
  std::erase(name, '\\');
  name.erase(name.find_last_not_of(kGaps) + 1);
  return name.erase(0, name.find_first_not_of(kGaps));
}

std::vector<std::string> names_of_channels(const ImageFile& file, std::uint32_t page) {
  std::vector<std::string> names = file.info(page, {0}).names;
  if (names.empty() && file.info(page).channels == 3) return {"red", "green", "blue"};
  names.resize(std::max<std::size_t>(1, names.size()));
  std::ranges::transform(names, names.begin(), name_of_mark);
  const std::set distinct(names.begin(), names.end());
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (distinct.size() < names.size() || distinct.contains(""))
      names[i] = "ch" + std::to_string(i);
  }
  return names;
}

}  // namespace frag
