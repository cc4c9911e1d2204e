// SPDX-License-Identifier: Apache-2.0
//
// How a network is trained: `fragtrain fit` reads this from its command line, a worker from its
// lease. Plain values; safe in any thread.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "libfrag/rounds/rule_spec.h"
#include "trainer/settings/augmentation.h"

namespace frag::trainer {

enum class Schedule {
  constant,
  cosine,  // falls from the learning rate to 0 over all epochs
  step,    // multiplied by step_factor every step_every epochs
};

enum class OptimiserKind {
  sgd,       // with momentum: v = momentum v + g, w = w - rate v
  nesterov,  // as sgd, but w = w - rate (g + momentum v)
  adam,      // Kingma and Ba 2015; betas 0.9 and 0.999, epsilon 1e-8; weight decay is part of the
             // gradient
  adamw,     // Loshchilov and Hutter 2019: as adam, but weights shrink by rate * weight decay
  adagrad,   // Duchi et al. 2011; epsilon 1e-10
};

enum class ClassWeighting {
  none,
  balanced,  // fragments / (classes * fragments of the class), counted in each epoch's sample
  given,
};

enum class Precision {
  full,   // 32 bits
  mixed,  // convolutions and matrix products in bfloat16, weights and sums in 32 bits
};

// The names as users write them, in the order of the enums.
inline constexpr std::array kPrecisionNames{"full", "mixed"};
inline constexpr std::array kScheduleNames{"constant", "cosine", "step"};
inline constexpr std::array kOptimiserNames{"sgd", "nesterov", "adam", "adamw", "adagrad"};

struct TrainSettings {
  std::int64_t batch = 32;
  OptimiserKind optimiser = OptimiserKind::sgd;
  double learning_rate = 0.01;
  double momentum = 0.9;  // for sgd and nesterov
  double weight_decay = 0.0;
  Schedule schedule = Schedule::constant;
  double warmup = 0;        // share of all steps, in [0, 1), while the rate rises from a tenth
  double step_every = 1;    // epochs, above 0
  double step_factor = 1;   // above 0
  std::int64_t epochs = 1;  // length of the schedule
  // For one task of a longer job: the epochs before it, which count for augmentation and dropout,
  // and the part of the job's schedule that its epochs cover.
  std::int64_t first_epoch = 0;
  double schedule_start = 0;   // in [0, 1)
  double schedule_length = 1;  // in [0, 1]
  bool even_batches = false;   // for a set: in its own order first, then evenly mixed
  // For a set whose batches are shared by several ranks: this one has every `ranks`-th fragment.
  std::int64_t rank = 0, ranks = 1;
  std::uint64_t seed = 0;  // for order, augmentation and dropout
  Augmentation augment{.turns = true};
  Precision precision = Precision::full;
  // If above 0, mu in mu/2 |W - W0|^2, which is added to the loss; W0 are the weights at the start
  // (FedProx, Li et al. 2020).
  double proximal = 0;
  // Decay per step of the weights' moving average, which is then the result; 0: off.
  double ema = 0;
  double largest_norm = 0;     // clip the gradient norm to this; 0: off
  double label_smoothing = 0;  // in [0, 1): share of each target spread over all classes
  double mixup = 0;            // alpha; 0: off (trainer/training/mixing.h)
  double cutmix = 0;           // alpha; 0: off
  ClassWeighting class_weighting = ClassWeighting::none;
  double logit_adjustment = 0;             // tau in class_weights.h
  std::vector<double> class_weights = {};  // for ClassWeighting::given: one per class, above 0
  // For networks that begin with learned weights.
  std::int64_t freeze = 0;  // stages that keep their weights, from the input; or rounds::kBackbone
  bool keep_statistics = false;  // batch norms use and keep their running statistics
  double layer_decay = 1;        // learning rate of a stage, as a share of that of the next one
};

}  // namespace frag::trainer
