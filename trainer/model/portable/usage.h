// SPDX-License-Identifier: Apache-2.0
//
// The instructions for the user of a portable graph, as sentences. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "trainer/data/settings/model_card.h"
#include "trainer/model/portable/request.h"

namespace frag::trainer::portable {

// Returns the sentences on how to prepare images, and on the mistakes that the graph cannot notice.
// Every text about a graph begins with these.
std::vector<std::string> duties_of(const PortableInput& input, const ModelCard& card,
                                   const Recipe& recipe);

// Returns the sentences on the graph's input and outputs, after caveat_of() if there is one.
std::vector<std::string> usage_of(const PortableInput& input, const ModelCard& card);

// Returns a warning if the graph is a map of tiles that lacks a part of the model; otherwise empty.
std::string caveat_of(const PortableInput& input, const ModelCard& card);

}  // namespace frag::trainer::portable
