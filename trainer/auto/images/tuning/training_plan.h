// SPDX-License-Identifier: Apache-2.0
//
// The job with which `fragtrain auto` tunes its encoder. Pure: no clock is read.
#pragma once

#include <string>

#include "trainer/auto/images/tuning/tuned_fragments.h"
#include "trainer/auto/plan/link_plan.h"
#include "trainer/auto/plan/rules.h"
#include "trainer/data/settings/model_card.h"

namespace frag::trainer {

struct TrainingBudget {
  TunedFragments fragments;
  ModelCard encoder;            // describes the encoder's layers
  Json weights = {};            // the keys of a job file that name the encoder's weights
  std::uint64_t images = 0;     // the number of training images
  std::uint64_t held_back = 0;  // the number of held-out images
  bool has_input = false;       // the user has stated the encoder's input size
  bool natural_frequencies = false;
  bool allows_mixed_precision = false;  // mixed precision (bfloat16), on processors that have it
  Workforce workforce = {};
  std::uint64_t seed = 1;
  std::uint64_t least_fragments = kLeastTunedFragments;  // to train on, however short the time
};

// Whether `images` images give enough fragments for fine-tuning to beat a linear probe.
bool has_enough_to_tune(const TunedFragments& fragments, std::uint64_t images);

// Seconds on two cores for the shortest fine-tuning that is worth beginning, with its test.
double least_training_seconds(const TrainingBudget& budget);
// Seconds on two cores for the shortest fine-tuning that is likely to gain more than further views.
double seconds_worth_views(const TrainingBudget& budget);
// Seconds on two cores to fine-tune on `fragments` fragments of `input` pixels, with the test.
double training_seconds(const TrainingBudget& budget, std::int64_t input, std::uint64_t fragments);

// The text of a job file, without mirrors, that fine-tunes for about `seconds` on two cores.
std::string plan_training(const TrainingBudget& budget, double seconds, const std::string& name);

}  // namespace frag::trainer
