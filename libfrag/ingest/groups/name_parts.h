// SPDX-License-Identifier: Apache-2.0
//
// The parts of paths that could name a specimen: stretches of folders, words or numbers. Pure
// functions; thread-safe.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace frag {

enum class NamePlace { folders, name, name_in_folder };

// Gets the same part of each name, which is empty if a name is too short.
using NamePartVisitor = std::function<void(NamePlace, std::vector<std::string_view>)>;

// The plainest parts come first, and none comes twice. Errc::interrupted after a stop signal.
void for_each_name_part(const std::vector<std::string>& names, const NamePartVisitor& visit);

// "a9" for "P-17".
std::string form_of(std::string_view value);

// "P-9" for "P-17".
std::string without_numbers(std::string_view value);

// The stretches of up to four words or numbers anywhere in a path, the longest first. None is only
// a number.
std::vector<std::string_view> stretches_in(std::string_view path);

}  // namespace frag
