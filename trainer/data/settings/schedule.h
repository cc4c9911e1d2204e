// SPDX-License-Identifier: Apache-2.0
//
// The learning rate schedule. Pure functions.
#pragma once

#include "trainer/data/settings/train_settings.h"

namespace frag::trainer {

// The factor for the learning rate after `epochs_done` (in [0, epochs), fractions included): the
// warm-up, linear from 0.1 to 1, times the schedule. `cosine` and `linear` begin when the warm-up
// ends; `step` counts its epochs, or the rounds of a job, from the start.
double learning_rate_share(const TrainSettings& settings, double epochs_done);

// The learning rate of a step, in an epoch of that many positions.
double learning_rate_of_step(const TrainSettings& settings, std::int64_t epoch, std::int64_t step,
                             std::uint64_t positions);

// For dropout and mixing. Each step has its own seed, so that an epoch can be resumed at any step.
std::uint64_t seed_of_step(const TrainSettings& settings, std::int64_t epoch, std::int64_t step);

}  // namespace frag::trainer
