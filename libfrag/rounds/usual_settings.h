// SPDX-License-Identifier: Apache-2.0
//
// The defaults of a new job, whether it comes as TOML, as JSON or from Python. In a stored job, a
// missing key has the initial value of its member in JobSpec instead, so that recorded rounds do
// not change. Pure functions.
#pragma once

#include <string>

#include "libfrag/base/json.h"
#include "libfrag/rounds/job_spec.h"

namespace frag::rounds {

// Gives `job` a new job's defaults for the keys that its JSON `given` lacks, except the schedule.
//
// The aggregation rule gets settings that suit the job's number of nodes. With "settings": "paper"
// in the rule, it gets those of the rule's publication.
void set_new_defaults(JobSpec& job, const Json& given);

// Returns the aggregation rule `name` with its defaults for `job`. Errc::bad_input if unknown.
RuleSpec usual_rule(const JobSpec& job, const std::string& name);

// Makes rounds wait for all nodes, unless the job states a quorum. Call it for a job whose nodes
// have their own images or classes.
void need_every_node(JobSpec& job);

// Returns to_json(job) plus every key whose default differs in a new job, so that
// job_spec_from_json() reads it back as the same job.
Json spelled_out(const JobSpec& job);

// Whether a partition has the same fragments in every round.
bool repeats_sample(const SampleSpec& sample);
// Whether every task of a partition would train on the same first fragments, and on no others.
bool begins_alike(const JobSpec& job);

}  // namespace frag::rounds
