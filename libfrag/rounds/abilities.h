// SPDX-License-Identifier: Apache-2.0
//
// Which jobs a worker can take. It lists its abilities with each request for a task.
//
// A worker with its own networks can train any job on mirrors, and lists only its further
// abilities. One with kRunsCalls lists all: operators, settings and wire formats. Pure functions.
#pragma once

#include <string>

#include "libfrag/rounds/job_spec.h"

namespace frag::rounds {

// Ability: the worker runs the job's `calls` on batches from a mirror (python/worker/protocol.md).
inline constexpr char kRunsCalls[] = "calls";

bool runs_calls(const Abilities& worker);

// Ability: the worker can send changes in 1 or 2 bits. Other workers use whole weights instead.
inline constexpr char kSendsBits[] = "wire=bits";
// Ability: the worker measures its bandwidth and round-trip time if the aggregator asks it to.
inline constexpr char kProbes[] = "probe";
// Ability: the worker trains on its own images, so no other worker can replace it.
inline constexpr char kHasOwnData[] = "own_data";
// Ability: the worker delegates tasks and reissues late ones itself, as the bridge to BOINC does.
inline constexpr char kRepeatsItself[] = "repeats";

bool has_ability(const Abilities& worker, std::string_view ability);

// Why the worker cannot take the job, as in "it does not support local.ema"; empty if it can.
std::string unsuitability(const JobSpec& job, const Abilities& worker);

// Returns the abilities that a job's `calls` need: "operator=NAME" and "format=N". Errc::bad_input.
Abilities needs_of_calls(const Json& calls);

}  // namespace frag::rounds
