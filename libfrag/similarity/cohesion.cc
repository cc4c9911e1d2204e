// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/cohesion.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <vector>

#include "libfrag/base/random.h"

namespace frag {
namespace {

constexpr std::size_t kSampledMembers = 1200, kSampledOfStratum = 48, kSampledOfGroup = 16;
// The test ends when this many permutations were as cohesive (Besag and Clifford 1991).
constexpr int kRefutations = 10;
// It also ends if the groups lie this many standard deviations above the first permutations.
constexpr int kFirstPermutations = 200;
constexpr double kBeyondDoubt = 10;

template <class Value>
void permute(std::vector<Value>& values, SplitMix64& random) {
  for (std::size_t left = values.size(); left > 1; --left)
    std::swap(values[left - 1], values[random.below(left)]);
}

struct Stratum {
  std::vector<Appearance> members;  // group by group
  std::vector<std::size_t> sizes;   // of the groups
};

using MembersByGroup = std::map<std::uint32_t, std::vector<const Appearance*>>;

// Takes groups of several members first, because only those can be cohesive.
Stratum sample_of(const MembersByGroup& by_group, std::size_t most, SplitMix64& random) {
  std::vector<std::vector<const Appearance*>> groups;
  for (const auto& [number, members] : by_group) groups.push_back(members);
  permute(groups, random);
  std::stable_partition(groups.begin(), groups.end(),
                        [](const auto& one) { return one.size() > 1; });
  Stratum stratum;
  for (auto& group : groups) {
    if (stratum.members.size() >= most) break;
    permute(group, random);
    group.resize(std::min(group.size(), kSampledOfGroup));
    for (const Appearance* member : group) stratum.members.push_back(*member);
    stratum.sizes.push_back(group.size());
  }
  keep_deviations(stratum.members);
  return stratum;
}

std::vector<Stratum> strata_of(std::span<const GroupMember> members, SplitMix64& random) {
  std::map<std::uint32_t, MembersByGroup> all;
  for (const GroupMember& one : members) all[one.stratum][one.group].push_back(&one.appearance);
  const auto is_single = [](const auto& group) { return group.second.size() == 1; };
  std::erase_if(all, [&](const auto& stratum) {
    return stratum.second.size() < 2 || std::ranges::all_of(stratum.second, is_single);
  });
  std::vector<Stratum> strata;
  for (const auto& [number, groups] : all)
    strata.push_back(
        sample_of(groups, std::max(kSampledOfStratum, kSampledMembers / all.size()), random));
  return strata;
}

// The sum of squared deviations from the mean.
double scatter_of(std::span<const Appearance> members) {
  Appearance sum{};
  double squares = 0;
  for (const Appearance& one : members) {
    add_to(sum, one);
    squares += scalar_product(one, one);
  }
  return squares - scalar_product(sum, sum) / static_cast<double>(members.size());
}

double scatter_within_groups(const std::vector<Stratum>& strata) {
  double scatter = 0;
  for (const Stratum& stratum : strata) {
    std::span<const Appearance> rest = stratum.members;
    for (const std::size_t size : stratum.sizes) {
      if (size > 1) scatter += scatter_of(rest.first(size));
      rest = rest.subspan(size);
    }
  }
  return scatter;
}

// The mean of scatter_within_groups() over all permutations.
double scatter_by_chance(const std::vector<Stratum>& strata) {
  double scatter = 0;
  for (const auto& [members, sizes] : strata) {
    scatter += scatter_of(members) * static_cast<double>(members.size() - sizes.size()) /
               static_cast<double>(members.size() - 1);
  }
  return scatter;
}

}  // namespace

Cohesion cohesion_of(std::span<const GroupMember> members, double level, double least) {
  SplitMix64 random(1);
  std::vector<Stratum> strata = strata_of(members, random);
  const double by_chance = scatter_by_chance(strata), observed = scatter_within_groups(strata);
  if (by_chance <= 0) return {};
  const double correlation = 1 - observed / by_chance, rounding = 1e-5 * by_chance;
  if (correlation < least) return {correlation, false};
  int refutations = 0;
  double squares = 0;
  for (int done = 1; done * level <= kRefutations && refutations < kRefutations; ++done) {
    for (Stratum& stratum : strata) permute(stratum.members, random);
    const double scatter = scatter_within_groups(strata);
    refutations += scatter <= observed + rounding ? 1 : 0;
    squares += (scatter - by_chance) * (scatter - by_chance);
    if (done % kFirstPermutations == 0 &&
        by_chance - observed > kBeyondDoubt * std::sqrt(squares / done))
      break;
  }
  return {correlation, refutations < kRefutations};
}

}  // namespace frag
