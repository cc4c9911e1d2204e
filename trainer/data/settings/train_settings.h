// SPDX-License-Identifier: Apache-2.0
//
// How a network is trained: what the user chose, and where in a run or job this training stands.
// Plain values; safe in any thread.
#pragma once

#include <cstdint>

#include "libfrag/settings/train_spec.h"
#include "trainer/data/augmentation.h"

namespace frag::trainer {

struct TrainSettings : TrainSpec {
  std::uint64_t seed = 0;  // for order, augmentation and dropout
  // For one task of a longer job: the epochs before it, which count for augmentation and dropout,
  // and the part of the job's schedule that its epochs cover.
  std::int64_t first_epoch = 0;
  double schedule_start = 0;   // in [0, 1)
  double schedule_length = 1;  // in [0, 1]
  std::int64_t rounds = 0;     // of that job, if it has a schedule
  // If above 0, mu in mu/2 |W - W0|^2, which is added to the loss; W0 are the weights at the start
  // (FedProx, Li et al. 2020).
  double proximal = 0;
};

}  // namespace frag::trainer
