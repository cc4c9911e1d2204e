// SPDX-License-Identifier: Apache-2.0
//
// The verdicts on images and on pixels, as the one type of <frag/model.h>. Pure functions.
#pragma once

#include "frag/model.h"
#include "trainer/evaluation/verdict/pixel_verdict.h"
#include "trainer/evaluation/verdict/verdict.h"

namespace frag::trainer {

frag::Verdict public_verdict(const Verdict& verdict);
frag::Verdict public_verdict(const PixelVerdict& verdict);

}  // namespace frag::trainer
