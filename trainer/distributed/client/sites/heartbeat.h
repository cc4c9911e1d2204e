// SPDX-License-Identifier: Apache-2.0
//
// A site's heartbeat: tells the aggregator that the site is alive, also while it only computes.
#pragma once

#include <thread>

#include "libfrag/http/invitation.h"

namespace frag::trainer {

// Starts a thread that sends a heartbeat every 10 s. It ignores errors: other requests show them.
std::jthread start_heartbeat(const http::Invitation& invitation);

}  // namespace frag::trainer
