// SPDX-License-Identifier: Apache-2.0
//
// The worker: joins an aggregator and does leases until the job has ended. Adds the requests to
// local_task.h and evaluator.h.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace frag::trainer {

struct WorkerOptions {
  std::string aggregator;            // base URL
  std::vector<std::string> mirrors;  // tried before the job's own
  std::string data;  // the worker's own dataset, used instead of mirrors; empty: none
  std::vector<std::string> modules;  // TorchScript files that the worker may run
  std::filesystem::path keep;        // folder of TaskMemory; empty: in memory
  std::string name;                  // as the aggregator lists it
  std::string token;                 // to join with; may be empty on loopback
  double throttle = 1.0;             // share of the time spent training, in (0, 1]
};

// Returns once the job has ended. Throws Errc::unavailable if the aggregator or all mirrors do not
// answer for ten minutes; Errc::refused if a token is not accepted or the job's module is not in
// options.modules; Errc::not_found if one of those files is missing; Errc::interrupted on SIGINT
// and SIGTERM.
void run_worker(const WorkerOptions& options);

// Evaluates versions instead of training; ignores `keep` and `throttle`. Returns and throws as
// run_worker.
void run_evaluator(const WorkerOptions& options);

}  // namespace frag::trainer
