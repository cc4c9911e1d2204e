// SPDX-License-Identifier: Apache-2.0
//
// Unites the groups of sources that belong together, such as copies of one image. Pure functions;
// thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace frag {

// Positions of two sources that belong to one group.
using SourcePair = std::pair<std::uint32_t, std::uint32_t>;

// The new group of each source: the connected components of `pairs` and the present `groups`. A
// component is named after the group of its first source, so groups that are not united keep their
// name. {a, b, b, c} with the pair (0, 2) gives {a, a, a, c}.
std::vector<std::string> unite_groups(std::span<const std::string> groups,
                                      std::span<const SourcePair> pairs);

}  // namespace frag
