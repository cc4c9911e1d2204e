// SPDX-License-Identifier: Apache-2.0
//
// The optimizer's memory from one task to the next: among the numbers that a worker keeps
// (task_memory.h), or averaged with the weights. Moving averages always travel with the weights,
// because they are the job's result.
#pragma once

#include "trainer/distributed/worker/optimiser_numbers.h"
#include "trainer/distributed/worker/task_memory.h"
#include "trainer/nn/training/training.h"

namespace frag::trainer {

// What a worker keeps of the memory: all but the moving averages.
KeptNumbers optimiser_of(const Training& training);

// Does nothing if `kept` is empty, and leaves the rest if it holds only moving averages. Throws
// Errc::bad_input if it belongs to another network.
void resume_optimiser(Training& training, const KeptNumbers& kept);

// The weights with the part of the memory that travels with them.
rounds::ModelWeights with_optimiser(rounds::ModelWeights weights, const Training& training,
                                    OptimizerState state);

}  // namespace frag::trainer
