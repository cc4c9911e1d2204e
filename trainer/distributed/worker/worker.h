// SPDX-License-Identifier: Apache-2.0
//
// The worker: joins an aggregator and does leases until the job has ended. Adds the requests to
// local_task.h.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "trainer/distributed/worker/learner.h"

namespace frag::trainer {

struct WorkerOptions {
  std::string aggregator;            // base URL
  std::vector<std::string> mirrors;  // tried before the job's own
  std::string data;            // the worker's own dataset, used instead of mirrors; empty: none
  std::filesystem::path keep;  // folder of TaskMemory; empty: in memory
  std::string name;            // as the aggregator lists it
  std::string token;           // to join with; may be empty on loopback
  double throttle = 1.0;       // share of the time spent training, in (0, 1]
  std::function<void(const std::string&)> say{};  // takes each line; default: standard output
  // Called between steps, polls and attempts to reach mirrors. An exception from it ends the
  // worker, which gives up its lease.
  std::function<void()> check = [] {};
  std::optional<double> wait = {};  // minutes after which it ends if no first task has come
  std::string device = {};          // what it computes on, for the operator
};

// Without a name, a worker gets one and keeps its state in memory; otherwise in a folder.
WorkerOptions with_defaults(WorkerOptions options);

// What the worker tells its aggregator. One with images of its own tells nothing about its machine,
// and no reasons, because they might name those images.
rounds::Machine machine_of(const WorkerOptions& options);
std::string reason_to_tell(const WorkerOptions& options, const std::string& reason);

// Tells the aggregator why the worker asks for no work. It tries once, and ignores any failure.
void tell_absence(const WorkerOptions& options, const std::string& why, bool is_failure);

// Returns once the job has ended. Throws Errc::unavailable if the aggregator or all mirrors do not
// answer for ten minutes; Errc::refused if a token is not accepted;
// Errc::interrupted on SIGINT and SIGTERM; and what the learner throws.
void run_worker(const WorkerOptions& options, Learner& learner);

// Evaluates versions instead of training; ignores `keep` and `throttle`. Returns and throws as
// run_worker.
void run_evaluator(const WorkerOptions& options, Learner& learner);

}  // namespace frag::trainer
