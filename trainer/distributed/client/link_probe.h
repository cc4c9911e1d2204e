// SPDX-License-Identifier: Apache-2.0
//
// Measures the link to an aggregator, so that owners can plan their rounds for it.
#pragma once

#include <optional>
#include <string>

#include "libfrag/rounds/link_messages.h"

namespace frag::trainer {

// Measures bandwidth and round-trip time by moving 1.5 MiB, within 20 s. `token` is a joined
// worker's. A transfer that times out counts as very slow. nullopt if a transfer fails, which says
// nothing about the link. Throws only Errc::interrupted.
std::optional<rounds::Link> probe_link(const std::string& aggregator, const std::string& token);

}  // namespace frag::trainer
