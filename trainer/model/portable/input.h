// SPDX-License-Identifier: Apache-2.0
//
// Which images a portable graph takes, and how its user is told so.
#pragma once

#include "trainer/model/portable/portable.h"

namespace frag::trainer::portable {

// It says what it had to assume. The tile and the margin of a map are left to the caller.
PortableInput input_for(const ModelCard& card, const Recipe& recipe,
                        const PortableRequest& request);

// Sentences about the graph's input and outputs.
std::vector<std::string> usage_of(const PortableInput& input, const ModelCard& card,
                                  const Recipe& recipe);

}  // namespace frag::trainer::portable
