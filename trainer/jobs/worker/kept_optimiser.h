// SPDX-License-Identifier: Apache-2.0
//
// The optimizer's memory from one task to the next: among the numbers that a worker keeps
// (task_memory.h), or averaged with the weights.
#pragma once

#include "trainer/jobs/worker/task_memory.h"
#include "trainer/training/training.h"

namespace frag::trainer {

// Removes the optimizer's numbers from `kept` and returns them.
KeptNumbers take_optimiser(KeptNumbers& kept);

KeptNumbers optimiser_of(const Training& training);

// Does nothing if `kept` is empty. Throws Errc::bad_input if it belongs to another network.
void resume_optimiser(Training& training, const KeptNumbers& kept);

// For OptimizerState::mean: the memory in a version of the weights, weights with the memory after a
// task, the first weights of a job, and final weights with the model alone.
KeptNumbers optimiser_in(const rounds::ModelWeights& weights);
rounds::ModelWeights with_optimiser(rounds::ModelWeights weights, const Training& training);
rounds::ModelWeights without_optimiser(const rounds::ModelWeights& weights);

}  // namespace frag::trainer
