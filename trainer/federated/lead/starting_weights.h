// SPDX-License-Identifier: Apache-2.0
//
// The weights that a job of sites begins with. They come from no site's images: pixels are scaled
// as learned weights expect, or by constants, and a whitening is fitted to a fixed noise.
#pragma once

#include <string>

#include "trainer/auto/plan/choices.h"
#include "trainer/federated/lead/study_file.h"

namespace frag::trainer {

// A safetensors file. For one exchange it is the encoder, whose card has the views but which has no
// heads for them. Errors as read_pretrained() and network_from().
std::string starting_weights(Study& study);

// Sets what the task says about these weights. Errc::usage if a sum would be too long.
void complete_task(SiteTask& task, const std::string& weights);

// Which depths the encoder of one exchange has, and why. The study's task is complete.
Choice choice_of_depths(const Study& study, const std::string& encoder);

}  // namespace frag::trainer
