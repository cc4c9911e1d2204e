// SPDX-License-Identifier: Apache-2.0
//
// Patterns for the path of an image's mask or annotations. Their fields, for "a/img_07.png":
//
//   {dir}  {name}  {stem}    a, img_07.png, img_07
//   {number}  {number:3}     the last number of the stem: 07, 007
//   {stem:img=mask}          any of the first three, with each match of an expression replaced
//
// Patterns of masks may be joined by "|", if each class has a file of its own.
//
// Pure functions; thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace frag {

// Fills in `pattern` for the source `name`, and returns the path relative to the image folder.
// Empty if the stem has no number for {number}, or an expression does not match.
std::string sidecar_name(const std::string& pattern, const std::string& name);

// Splits `pattern` at "|" if all its parts are mask patterns; otherwise returns only `pattern`.
std::vector<std::string> patterns_in(const std::string& pattern);
// The label paths of the source `name`: sidecar_name() for each pattern that "|" joins.
std::vector<std::string> sidecar_names(const std::string& pattern, const std::string& name);

// Why a field of the pattern is invalid, as in `has "{x}"; use ...`; empty if none is.
std::string pattern_problem(const std::string& pattern);

// Whether the pattern gives each source a file of its own.
bool is_per_source(std::string_view pattern);
// Whether `text` is a pattern that gives each source its own mask, as in "masks/{stem}.png". One
// that ends in a slash names a folder with a mask for each object.
bool is_mask_pattern(std::string_view text);

}  // namespace frag
