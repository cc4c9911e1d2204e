// SPDX-License-Identifier: Apache-2.0
//
// Ranks that help a worker: each computes its share of every batch of the worker's tasks. They need
// neither the dataset nor the aggregator, because rank 0, the worker, sends them all.
//
// One thread at a time.
#pragma once

#include "trainer/data/task_plan.h"
#include "trainer/nn/data_parallel/group.h"

namespace frag::trainer {

// For rank 0, before it trains: sends the task to the helpers, whose batches a SharedFeed brings.
void share_task(Group& group, const TaskPlan& plan, const Network& network,
                std::uint64_t fragments);
// For rank 0, when there are no more tasks.
void dismiss_helpers(Group& group);

// For the other ranks: helps with tasks until rank 0 dismisses them. Throws Errc::interrupted after
// a stop signal.
void help_worker(Group& group);

}  // namespace frag::trainer
