// SPDX-License-Identifier: Apache-2.0
//
// Converts a job's status to CSV tables and to TensorBoard events. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "libfrag/base/formats/event_file.h"
#include "libfrag/rounds/messages.h"

namespace frag::aggregator {

// One row per closed or stopped round, in order. Columns: round, state, nodes, needed, taken, late,
// refused, foreign, repeated, reissued, extended, opened (seconds since the Unix epoch), seconds,
// weights (the new version), received_bytes, sent_bytes, staleness, loss, accuracy. A value is
// empty if it is unknown.
std::string rounds_csv(const rounds::JobStatus& status);

// One row per measured version: round, weights, fragments, accuracy, loss.
std::string measurements_csv(const rounds::JobStatus& status);

// One event per closed round, with its final values: seconds, taken, staleness, and the loss and
// accuracy reported by the workers. The step is the round's number.
std::vector<trainer::ScalarEvent> worker_events(const rounds::JobStatus& status);

// One event per measured version, with its loss and accuracy and the time when its round ended.
std::vector<trainer::ScalarEvent> evaluation_events(const rounds::JobStatus& status);

}  // namespace frag::aggregator
