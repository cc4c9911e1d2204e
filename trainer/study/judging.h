// SPDX-License-Identifier: Apache-2.0
//
// How far each measure of a study can be trusted, by the model's test on held-out images.
#pragma once

#include "trainer/study/study.h"

namespace frag::trainer::studies {

// Sets the verdict of each measure, and warns of those that are not good.
void judge_measures(Study& study);

}  // namespace frag::trainer::studies
