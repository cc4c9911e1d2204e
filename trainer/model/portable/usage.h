// SPDX-License-Identifier: Apache-2.0
//
// What the receiver of a portable graph is told, as sentences. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "trainer/data/settings/model_card.h"
#include "trainer/model/portable/request.h"

namespace frag::trainer::portable {

// How to prepare images, and which mistakes the graph cannot notice. Every text begins with these.
std::vector<std::string> duties_of(const PortableInput& input, const ModelCard& card,
                                   const Recipe& recipe);

// Its input and its outputs, and how it differs from the model that was tested.
std::vector<std::string> usage_of(const PortableInput& input, const ModelCard& card);

// Empty unless the graph lacks a part of the model. The usage includes it.
std::string caveat_of(const PortableInput& input, const ModelCard& card);

}  // namespace frag::trainer::portable
