// SPDX-License-Identifier: Apache-2.0
//
// Expands shard names with braces: "train-{000000..000146}.tar". Pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace frag {

// Patterns with more names than this are refused as typing errors.
inline constexpr std::size_t kMostNames = 100'000;

// The names that `pattern` expands to, in order; `pattern` itself if it has no braces. "{a,b}" is a
// choice; "{08..11}" is the numbers 08, 09, 10, 11 (with leading zeros if either end has one).
// Several braces give every combination, the last one changing fastest. Errc::usage for unclosed,
// empty or nested braces, ends that are not numbers or run backwards, and more than kMostNames
// names.
std::vector<std::string> expand_braces(std::string_view pattern);

}  // namespace frag
