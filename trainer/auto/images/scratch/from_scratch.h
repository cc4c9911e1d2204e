// SPDX-License-Identifier: Apache-2.0
//
// What `fragtrain auto` does without an encoder: it trains the model `fast` from random weights.
#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

#include "libfrag/fetch/access.h"
#include "trainer/auto/images/learned.h"

namespace frag::trainer {

// Trains a network per fold, and one on all items, whatever their splits. Fixed costs turn
// `seconds` of two cores into steps, so equal arguments and thread counts give equal weights. Logs
// the plan, and writes the learning curves to `curves`, if given, after every epoch. Throws
// Errc::interrupted after a stop signal, else as read_fragments().
Learned learn_from_scratch(Access& access, const Items& items, double seconds, std::uint64_t seed,
                           const std::filesystem::path& curves = {});

}  // namespace frag::trainer
