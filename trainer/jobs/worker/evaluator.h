// SPDX-License-Identifier: Apache-2.0
//
// Evaluates one version of weights; sends no requests.
#pragma once

#include "libfrag/rounds/messages.h"
#include "trainer/network/network.h"

namespace frag::trainer {

// Accuracy and mean cross-entropy of `weights` over `set`. Weights whose outputs are not finite
// have accuracy 0 and the largest possible loss. Throws Errc::bad_input if the model or module of
// the weights is not the lease's.
rounds::Measurement measure_version(const rounds::EvaluationLease& lease,
                                    const rounds::ModelWeights& weights, const FragmentSet& set,
                                    const ModuleFile* module = nullptr);

}  // namespace frag::trainer
