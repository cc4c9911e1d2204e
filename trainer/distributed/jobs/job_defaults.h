// SPDX-License-Identifier: Apache-2.0
//
// Settings that new jobs get if their file leaves them out. In a stored job, a missing key means
// what it meant in 0.1.0 (libfrag/rounds/job_spec.h), so recorded rounds stay what they are.
//
// Pure functions.
#pragma once

#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/dataset/sampling/sampler.h"
#include "libfrag/rounds/job_spec.h"

namespace frag::trainer {

// `given` holds the keys of the file. Sets all but the schedule.
//
// Rules get settings that learn with the job's number of nodes. With `settings = "paper"` in
// [rule], which must not be in `job`, they get those of the publication that the rule is from.
void set_new_defaults(rounds::JobSpec& job, const Json& given);

// The rule of this name with the settings that a new job gets. Throws Errc::bad_input for an
// unknown name.
rounds::RuleSpec usual_rule(const rounds::JobSpec& job, const std::string& name);

// Warns of settings that cannot learn, one line each: steps that grow with the number of nodes or
// with momentum until they diverge, and momentum that is forgotten before it has built up.
std::vector<std::string> learning_warnings(const rounds::JobSpec& job);

// A warning if the rounds do not go through the whole of a fixed partition; else empty. `sampler`
// is that of the job's dataset.
std::string coverage_warning(const rounds::JobSpec& job, const Sampler& sampler);

// Sets the schedule for rounds of this many steps per worker: cosine if the job is long, because in
// a short one the rate would fall before the network has learned much.
void set_usual_schedule(rounds::JobSpec& job, std::int64_t steps);

}  // namespace frag::trainer
