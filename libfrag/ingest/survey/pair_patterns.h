// SPDX-License-Identifier: Apache-2.0
//
// Guesses the rule that leads from the path of an image to that of its labels. Pure function.
#pragma once

#include <string>
#include <vector>

namespace frag {

// Returns the patterns for --labels that map the path `image` to `label`, the simplest first.
std::vector<std::string> patterns_between(const std::string& image, const std::string& label);

}  // namespace frag
