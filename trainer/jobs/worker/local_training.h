// SPDX-License-Identifier: Apache-2.0
//
// The training of one task: from the starting weights to trained ones.
#pragma once

#include <cstdint>
#include <functional>

#include "libfrag/rounds/messages.h"
#include "libfrag/weights/model_weights.h"
#include "trainer/jobs/worker/task_checkpoint.h"
#include "trainer/jobs/worker/task_memory.h"
#include "trainer/jobs/worker/task_plan.h"
#include "trainer/training/training.h"

namespace frag::trainer {

struct Trained {
  rounds::ModelWeights weights;
  rounds::ResultReport report;   // loss and accuracy of the last epoch, which may be incomplete
  double images_per_second = 0;  // in the last epoch
  KeptNumbers optimiser;         // after the training, if the plan keeps it
};

struct TaskProgress {
  std::int64_t steps = 0;  // done
  std::int64_t all = 0;    // of the task
  std::int64_t saved = 0;  // in the checkpoint; 0 without one
};

// Called after every step. An exception from it ends the training.
using AfterStep = std::function<void(const TaskProgress&)>;

// The settings of a task whose sample has this many fragments. It continues the epochs and the
// schedule of the partition's earlier tasks.
TrainSettings settings_of_task(const TaskPlan& plan, std::uint64_t fragments);

// Trains `network` on the epochs of `feed`, which plan_of_task() describes for a sample of this
// many fragments. The optimizer continues from `optimiser`, if that is not empty. The report counts
// no fragments. Throws LossNotFinite if the training diverges.
Trained train_locally(Network& network, const TaskPlan& plan, BatchFeed& feed,
                      std::uint64_t fragments, const KeptNumbers& optimiser,
                      TaskCheckpoint checkpoint, const AfterStep& after_step);

}  // namespace frag::trainer
