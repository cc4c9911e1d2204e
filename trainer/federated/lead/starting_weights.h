// SPDX-License-Identifier: Apache-2.0
//
// The weights that a job of sites begins with. They come from no site's images: pixels are scaled
// as learned weights expect, or by constants, and a whitening is fitted to a fixed noise.
#pragma once

#include <string>

#include "trainer/auto/plan/choices.h"
#include "trainer/federated/lead/study_file.h"

namespace frag::trainer {

// The bytes of the job's first safetensors file. For one exchange it is the encoder, whose card has
// the views, without their heads. Errors as read_pretrained() and network_from().
std::string starting_weights(Study& study);

// Sets the fields of `task` that depend on the first `weights`. Errc::usage for a sum over 4 GiB.
void complete_task(SiteTask& task, const std::string& weights);

// Tells the user which layers of `encoder` give features, and why. Call it after complete_task().
Choice choice_of_depths(const Study& study, const std::string& encoder);

}  // namespace frag::trainer
