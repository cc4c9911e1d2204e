// SPDX-License-Identifier: Apache-2.0
//
// Which ranks compete for processors and GPUs.
#pragma once

#include "trainer/nn/data_parallel/group.h"

namespace frag::trainer {

// The number of ranks, including this one, that run on the same processors of the same machine.
// Ranks that their launcher bound to other processors do not count. Every rank must call it.
int ranks_on_same_processors(Group& group);

// The number of lower ranks on this machine, whatever their launcher. Every rank must call it.
int local_rank(Group& group);

}  // namespace frag::trainer
