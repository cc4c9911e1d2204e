// SPDX-License-Identifier: Apache-2.0
//
// Hands a new job and its first weights to an aggregator.
#pragma once

#include <cstdint>
#include <string>

#include "trainer/distributed/client/aggregator_link.h"

namespace frag::trainer {

// Submits `job`, uploads its first `weights` (a safetensors file), and returns the job's number. If
// another job runs, this one is queued. Errors as AggregatorLink.
std::int64_t start_job(AggregatorLink& link, const rounds::JobSpec& job,
                       const std::string& weights);
// Uploads the first weights (`file`, as bytes) of a submitted job, and retries during outages.
void send_first_weights(AggregatorLink& link, std::int64_t job, const std::string& file);

// How many workers would train a new job, by an answer of AggregatorLink::grid(); at least 1.
std::int64_t trainers_in(const Json& grid);

}  // namespace frag::trainer
