// SPDX-License-Identifier: Apache-2.0
//
// The optimizer's memory from one task to the next: among the numbers that a worker keeps
// (task_memory.h), or averaged with the weights. Moving averages always travel with the weights,
// because they are the job's result.
#pragma once

#include "trainer/jobs/worker/task_memory.h"
#include "trainer/training/training.h"

namespace frag::trainer {

// Removes the optimizer's numbers from `kept` and returns them.
KeptNumbers take_optimiser(KeptNumbers& kept);

// What a worker keeps of the memory: all but the moving averages.
KeptNumbers own_part(KeptNumbers memory);
KeptNumbers optimiser_of(const Training& training);

// Does nothing if `kept` is empty, and leaves the rest if it holds only moving averages. Throws
// Errc::bad_input if it belongs to another network.
void resume_optimiser(Training& training, const KeptNumbers& kept);

// The memory in a version of the weights.
KeptNumbers optimiser_in(const rounds::ModelWeights& weights);

// Whether any of the memory travels with the weights, and the weights with that part.
bool sends_optimiser(const TrainSpec& local);
rounds::ModelWeights with_optimiser(rounds::ModelWeights weights, const Training& training,
                                    OptimizerState state);

}  // namespace frag::trainer
