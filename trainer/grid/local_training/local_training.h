// SPDX-License-Identifier: Apache-2.0
//
// The training of one task: from the starting weights to trained ones.
#pragma once

#include <cstdint>

#include "libfrag/rounds/messages.h"
#include "libfrag/weights/model_weights.h"
#include "trainer/data/task_plan.h"
#include "trainer/distributed/worker/learner.h"
#include "trainer/distributed/worker/task_memory.h"
#include "trainer/grid/local_training/task_checkpoint.h"
#include "trainer/nn/training/training.h"

namespace frag::trainer {

// Trains `network` on the epochs of `feed`, which plan_of_task() describes for a sample of this
// many fragments. The optimizer continues from `optimiser`, if that is not empty. The report counts
// no fragments. Throws LossNotFinite if the training diverges.
Trained train_locally(Network& network, const TaskPlan& plan, BatchFeed& feed,
                      std::uint64_t fragments, const KeptNumbers& optimiser,
                      TaskCheckpoint checkpoint, const AfterStep& after_step);

}  // namespace frag::trainer
