// SPDX-License-Identifier: Apache-2.0
//
// Finds the optimizer's memory (kept_optimiser.h) among kept numbers and weights. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "libfrag/settings/train_spec.h"
#include "libfrag/weights/model_weights.h"
#include "trainer/distributed/worker/task_memory.h"

namespace frag::trainer {

// Whether this is the name of a moving average.
bool is_average(const std::string& name);

// Only counts of steps are integers; a float holds them exactly up to 16 million.
std::vector<float> as_floats(const rounds::TensorNumbers& numbers);

// Removes the optimizer's numbers from `kept` and returns them.
KeptNumbers take_optimiser(KeptNumbers& kept);

// What a worker keeps of the memory: all but the moving averages.
KeptNumbers own_part(KeptNumbers memory);

// The memory in a version of the weights.
KeptNumbers optimiser_in(const rounds::ModelWeights& weights);

// Whether any of the memory travels with the weights.
bool sends_optimiser(const TrainSpec& local);

}  // namespace frag::trainer
