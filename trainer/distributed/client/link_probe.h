// SPDX-License-Identifier: Apache-2.0
//
// Measures the link to an aggregator, so that owners can plan their rounds for it.
#pragma once

#include <optional>
#include <string>

#include "libfrag/rounds/link_messages.h"

namespace frag::trainer {

// Moves 1.5 MiB with the token of a worker that has joined, and takes 20 seconds at most. A
// transfer that runs out of time counts as very slow. nullopt if one fails, which says nothing
// about the link. Throws only Errc::interrupted.
std::optional<rounds::Link> probe_link(const std::string& aggregator, const std::string& token);

}  // namespace frag::trainer
