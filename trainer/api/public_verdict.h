// SPDX-License-Identifier: Apache-2.0
//
// Converts the trainer's Verdict to the public type of <frag/model.h>.
#pragma once

#include "frag/model.h"
#include "trainer/evaluation/verdict/verdict.h"

namespace frag::trainer {

frag::Verdict public_verdict(const Verdict& verdict);

}  // namespace frag::trainer
