// SPDX-License-Identifier: Apache-2.0
//
// Which images a portable graph takes.
#pragma once

#include "trainer/model/classifier.h"
#include "trainer/model/portable/request.h"

namespace frag::trainer::portable {

// It says what it had to assume. `tile` is the edge of a map, whose margin is left to the caller.
PortableInput input_for(const ModelCard& card, const Recipe& recipe, const PortableRequest& request,
                        std::int64_t tile = 0);

}  // namespace frag::trainer::portable
