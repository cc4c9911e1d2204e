// SPDX-License-Identifier: Apache-2.0
//
// The workers of a simulated job: speed, failure rate, and the cost of transfers. Everything is
// drawn from a seed, so a fleet can be reproduced. Pure functions and values; any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/base/random.h"
#include "libfrag/rounds/messages.h"

namespace frag::trainer {

struct FleetSettings {
  std::int64_t workers = 10;
  // Relative speeds: "1*8, 0.2*2" (the number of workers of each speed, repeated over the fleet),
  // "lognormal:S" (median 1, S is the deviation of the logarithm) or "uniform:A:B".
  std::string speeds = "1";
  double rate = 500;       // fragments per second of a worker with speed 1
  double failures = 0;     // chance that a worker vanishes during a task, in [0, 1)
  double away_s = 60;      // mean seconds until it is back
  double latency_s = 0.1;  // mean seconds per request, in addition to the transfer
  double bandwidth = 0;    // bytes per second of each worker's connection; 0: unlimited
  std::uint64_t seed = 0;
};

// One speed per worker. Throws Errc::usage if `speeds` has another form or is not above 0.
std::vector<double> draw_speeds(const FleetSettings& fleet);

// The workers of a job that delivered results, at the speeds of their last ones. Errc::unavailable
// if there are none.
void take_speeds(FleetSettings& fleet, const rounds::JobStatus& job);

// An exponentially distributed number with this mean.
double draw_exponential(SplitMix64& random, double mean);

}  // namespace frag::trainer
