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

// Trains a network per fold, and one on all items, whatever their splits. `seconds` of two cores
// become steps by fixed costs, so equal arguments and thread counts give equal weights. Adds the
// choice "training". Throws Errc::interrupted after a stop signal, else as read_fragments().
// If `curves` is given, that table is written after every epoch.
Learned learn_from_scratch(Access& access, const Items& items, double seconds, std::uint64_t seed,
                           const std::filesystem::path& curves = {});

}  // namespace frag::trainer
