// SPDX-License-Identifier: Apache-2.0
//
// Deep gradient compression over a worker's tasks (libfrag/rounds/dgc.h): each sends the largest
// entries of all changes not sent yet, and keeps the rest.
#pragma once

#include "libfrag/rounds/dgc.h"
#include "libfrag/weights/model_weights.h"
#include "trainer/data/task_plan.h"
#include "trainer/distributed/worker/task_memory.h"

namespace frag::trainer {

struct PartlySent {
  rounds::SparseChange sent;
  KeptTask kept;
};

// Adds `change` to what the previous task kept. Indices count through the parameters of `base`, the
// layout of the starting weights (rounds::sparse_parameters_of()).
PartlySent send_largest(const rounds::ModelWeights& change, const rounds::TensorLayout& base,
                        KeptNumbers kept, const TaskPlan& plan);

}  // namespace frag::trainer
