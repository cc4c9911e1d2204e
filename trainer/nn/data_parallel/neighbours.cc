// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/data_parallel/neighbours.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <functional>
#include <string>
#include <vector>

#include "libfrag/base/processors.h"

namespace frag::trainer {
namespace {

// For each rank, whether it runs on this machine and passes the same `detail`.
std::vector<bool> find_neighbours(Group& group, const std::string& detail) {
  std::array<char, HOST_NAME_MAX + 1> host{};
  ::gethostname(host.data(), host.size() - 1);
  const std::string place = host.data() + detail;
  constexpr std::size_t kExactInDouble = std::size_t{1} << 53;
  const auto own = static_cast<double>(std::hash<std::string>()(place) % kExactInDouble);
  std::vector<double> places(static_cast<std::size_t>(group.ranks()));
  places[static_cast<std::size_t>(group.rank())] = own;
  group.sum(places);
  std::vector<bool> same;
  for (const double other : places) same.push_back(other == own);
  return same;
}

}  // namespace

int ranks_on_same_processors(Group& group) {
  std::string processors;
  for (const int number : allowed_processors()) processors += " " + std::to_string(number);
  const std::vector<bool> same = find_neighbours(group, processors);
  return static_cast<int>(std::count(same.begin(), same.end(), true));
}

int local_rank(Group& group) {
  const std::vector<bool> same = find_neighbours(group, "");
  return static_cast<int>(std::count(same.begin(), same.begin() + group.rank(), true));
}

}  // namespace frag::trainer
