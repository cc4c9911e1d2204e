// SPDX-License-Identifier: Apache-2.0
//
// Which images a portable graph takes, and how its user is told so.
#pragma once

#include <string>
#include <vector>

#include "trainer/model/classifier.h"
#include "trainer/model/portable/request.h"

namespace frag::trainer::portable {

// It says what it had to assume. `tile` is the edge of a map, whose margin is left to the caller.
PortableInput input_for(const ModelCard& card, const Recipe& recipe, const PortableRequest& request,
                        std::int64_t tile = 0);

// Sentences about the graph's input and outputs.
std::vector<std::string> usage_of(const PortableInput& input, const ModelCard& card,
                                  const Recipe& recipe);

}  // namespace frag::trainer::portable
