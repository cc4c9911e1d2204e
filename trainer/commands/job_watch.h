// SPDX-License-Identifier: Apache-2.0
//
// fragtrain status --watch: follows a job while it runs.
#pragma once

#include <cstdint>
#include <optional>

#include "trainer/distributed/client/aggregator_link.h"

namespace frag::trainer {

enum class WatchStyle {
  screen,  // redrawn in place on the terminal; the last drawing stays
  lines,   // one line per change
  json,    // the whole status on one line per change
};

// `screen` if standard output is a terminal that can move its cursor, otherwise `lines`.
WatchStyle style_of_output();

// Shows `job`, default: the newest, until it has ended or SIGINT or SIGTERM arrives. Retries while
// the aggregator does not answer. Throws Errc::not_found if there is no such job.
void watch_job(AggregatorLink& link, std::optional<std::int64_t> job, WatchStyle style);

}  // namespace frag::trainer
