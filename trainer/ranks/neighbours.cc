// SPDX-License-Identifier: Apache-2.0
#include "trainer/ranks/neighbours.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <functional>
#include <string>
#include <vector>

#include "libfrag/base/processors.h"

namespace frag::trainer {

int ranks_on_same_processors(Group& group) {
  std::array<char, HOST_NAME_MAX + 1> host{};
  ::gethostname(host.data(), host.size() - 1);
  std::string place = host.data();
  for (const int number : allowed_processors()) place += " " + std::to_string(number);
  constexpr std::size_t kExactInDouble = std::size_t{1} << 53;
  const auto own = static_cast<double>(std::hash<std::string>()(place) % kExactInDouble);
  std::vector<double> places(static_cast<std::size_t>(group.ranks()));
  places[static_cast<std::size_t>(group.rank())] = own;
  group.sum(places);
  return static_cast<int>(std::ranges::count(places, own));
}

}  // namespace frag::trainer
