// SPDX-License-Identifier: Apache-2.0
//
// Finds the optimizer's state (kept_optimiser.h) among kept arrays and weights. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "libfrag/settings/train_spec.h"
#include "libfrag/weights/model_weights.h"
#include "trainer/distributed/worker/task_memory.h"

namespace frag::trainer {

// Whether `name` names a tensor with the moving average (EMA) of a weight.
bool is_average(const std::string& name);

// A tensor's numbers as floats. Integers are only step counts, which stay exact up to 16 million.
std::vector<float> as_floats(const rounds::TensorNumbers& numbers);

// Removes the arrays of the optimizer's state from `kept`, and returns them.
KeptNumbers take_optimiser(KeptNumbers& kept);

// The optimizer state that a worker keeps between tasks: `memory` without the moving averages.
KeptNumbers own_part(KeptNumbers memory);

// The tensors of optimizer state and moving averages in `weights`, as floats.
KeptNumbers optimiser_in(const rounds::ModelWeights& weights);

// Whether any optimizer state or moving average travels with the weights under these settings.
bool sends_optimiser(const TrainSpec& local);

}  // namespace frag::trainer
