// SPDX-License-Identifier: Apache-2.0
//
// How much learn_from_scratch() reads and trains within its time. Pure: no clock is read.
#pragma once

#include <cstdint>

#include "libfrag/dataset/fragment_shape.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/auto/prepare/items.h"
#include "trainer/data/settings/train_settings.h"

namespace frag::trainer {

inline constexpr char kScratchModel[] = "fast";

struct ScratchPlan {
  std::uint32_t folds = 0;
  InputShape shape = {};
  std::uint64_t per_source = 1;  // the fragments that are read from each source
  std::uint64_t per_epoch = 1;   // the fragments that each epoch draws from those read
  TrainSettings settings = {};   // of each network
  Choice choice = {};            // the plan in words, for the log
};

// Seconds on two cores for a training step, given the multiply-adds per fragment or `fast`'s input.
double seconds_of_step(std::int64_t operations, std::int64_t batch);
double seconds_of_step(const InputShape& shape, std::size_t classes, std::int64_t batch);

ScratchPlan plan_scratch(const Catalog& catalog, const Items& items, double seconds,
                         std::uint64_t seed);

}  // namespace frag::trainer
