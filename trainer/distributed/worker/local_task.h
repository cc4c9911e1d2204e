// SPDX-License-Identifier: Apache-2.0
//
// Computes a worker's task; sends no requests. The result depends only on the plan, the starting
// weights, the sample and the state kept from earlier tasks. With equal thread counts it is the
// same to the bit.
#pragma once

#include <optional>
#include <string>

#include "libfrag/rounds/messages.h"
#include "trainer/distributed/worker/learner.h"
#include "trainer/distributed/worker/task_memory.h"

namespace frag::trainer {

struct TaskResult {
  std::string file;  // safetensors with the report in its metadata, compressed as the lease says
  rounds::ResultReport report;
  double images_per_second = 0;
  std::optional<double> joules = std::nullopt;  // of the training, if the machine counts them
};

// Trains on the sample, subtracts the starting weights, compresses the change and writes it. With
// an elastic rule, elastic_pull.h says what is trained and sent.
//
// `memory` holds the state for the job's next task before this returns. Throws Errc::io before the
// training if that state cannot be stored; Errc::bad_input for weights that do not fit the lease;
// LossNotFinite if the training diverges or values to be kept are not finite.
TaskResult do_task(Learner& learner, const TaskInput& input, TaskMemory& memory,
                   const AfterStep& after_step = {});

// What to send if do_task() threw LossNotFinite: a result that the aggregator refuses, so that the
// job learns of it.
TaskResult diverged_result(const TaskInput& input);

// "600 fragments, loss 0.412, accuracy 0.871, 803 images/s"
std::string format_task(const TaskResult& result);

}  // namespace frag::trainer
