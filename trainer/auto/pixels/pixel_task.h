// SPDX-License-Identifier: Apache-2.0
//
// The task of `fragtrain auto` that gives a class to each pixel.
#pragma once

#include "trainer/auto/task/task.h"

namespace frag::trainer {

extern const TaskKind kTaskOfPixels;

}  // namespace frag::trainer
