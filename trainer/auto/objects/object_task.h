// SPDX-License-Identifier: Apache-2.0
//
// `fragtrain auto --per object`: a U-Net learns from numbered masks or outlines to find objects,
// and to separate those that touch (docs/reference/objects.md).
#pragma once

#include "trainer/auto/task/task.h"

namespace frag::trainer {

extern const TaskKind kTaskOfObjects;

}  // namespace frag::trainer
