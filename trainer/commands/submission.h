// SPDX-License-Identifier: Apache-2.0
//
// Submits a job and follows it, for `fragtrain submit` and `fragtrain up`.
#pragma once

#include <functional>
#include <string>

#include "trainer/distributed/client/aggregator_link.h"
#include "trainer/grid/submit/job_file.h"

namespace frag::trainer {

struct Submission {
  bool wait = false;    // until the job has ended; prints each round
  std::string weights;  // file for the final weights; empty: none
  // Called with the newest status (at first an empty one) before each request for the next; may
  // throw. If it is set, the caller starts the workers.
  std::function<void(const rounds::JobStatus&)> watch{};
  // Called once after the last round; returns when the summary may be printed.
  std::function<void(const rounds::JobStatus&)> finish{};
  bool queue = false;
};

// Errors as prepare_job() and AggregatorLink; Errc::partial if the job was stopped.
void submit_job(const JobFile& file, AggregatorLink& link, const Submission& submission);

}  // namespace frag::trainer
