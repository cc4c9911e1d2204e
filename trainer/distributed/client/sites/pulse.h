// SPDX-License-Identifier: Apache-2.0
//
// Tells the aggregator that a site is still there, also while it computes and asks nothing.
#pragma once

#include <thread>

#include "libfrag/http/invitation.h"

namespace frag::trainer {

// Until the thread is stopped. It ignores all errors: the site's own requests show them.
std::jthread start_pulse(const http::Invitation& invitation);

}  // namespace frag::trainer
