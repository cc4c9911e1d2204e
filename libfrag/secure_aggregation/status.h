// SPDX-License-Identifier: Apache-2.0
//
// Which sites took part in which sums, as JSON (trainer/federated/protocol.md). Pure functions.
#pragma once

#include "libfrag/secure_aggregation/board.h"

namespace frag::sums {

// The interval between a site's heartbeats.
inline constexpr int kPulseSeconds = 10;

// Whether a status includes the sites' notes. They hold accuracies, which other sites must not see.
enum class Notes { shown, hidden };

Json status_of(const Sum& sum, const Terms& terms, Notes notes);

// Returns a job's status, with its sites, sums and warnings. `now` is in seconds since 1970.
Json status_of(const JobRecord& record, double now, Notes notes);

}  // namespace frag::sums
