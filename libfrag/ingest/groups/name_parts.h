// SPDX-License-Identifier: Apache-2.0
//
// Lists the parts of paths that could name a specimen: runs of folders, words or numbers. Pure.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace frag {

enum class NamePlace { folders, name, name_in_folder };

// Receives one part, such as the second word, of every name; empty for a name that is too short.
using NamePartVisitor = std::function<void(NamePlace, std::vector<std::string_view>)>;

// Calls `visit` once per run of folders or words in `names`, simplest first. Errc::interrupted.
void for_each_name_part(const std::vector<std::string>& names, const NamePartVisitor& visit);

// Returns an "a" for each run of letters and a "9" for each run of digits: "a9" for "P-17".
std::string form_of(std::string_view value);

// Replaces each run of digits by one "9": "P-9" for "P-17".
std::string without_numbers(std::string_view value);

// Returns all runs of 1 to 4 words or numbers in `path` that contain a letter, longest first.
std::vector<std::string_view> stretches_in(std::string_view path);

}  // namespace frag
