// SPDX-License-Identifier: Apache-2.0
//
// How a network is trained, as users choose it: with the options of `fragtrain fit`, or in [local]
// of a job. train_keys.cc has one row for each member, which says what it means. Plain values; any
// thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace frag {

enum class OptimiserKind {
  sgd,       // with momentum: v = momentum v + g, w = w - rate v
  nesterov,  // as sgd, but w = w - rate (g + momentum v)
  adam,      // Kingma and Ba 2015; betas 0.9 and 0.999, epsilon 1e-8; weight decay is part of the
             // gradient
  adamw,     // Loshchilov and Hutter 2019: as adam, but weights shrink by rate * weight decay
  adagrad,   // Duchi et al. 2011; epsilon 1e-10
  muon,      // Jordan et al. 2024: the step of each matrix is made orthogonal; vectors as nesterov
};

// The optimizers' names as users write them, in the order of OptimiserKind.
inline constexpr const char* kOptimiserNames[] = {"sgd",   "nesterov", "adam",
                                                  "adamw", "adagrad",  "muon"};

enum class Schedule {
  constant,
  cosine,  // falls from the learning rate to 0 over the whole training
  step,    // multiplied by step_factor every step_every epochs of a run, or rounds of a job
  linear,  // falls from the learning rate to 0 along a straight line
};

enum class ClassWeighting {
  none,
  balanced,  // fragments / (classes * fragments of the class), counted in each epoch's sample
  given,
};

enum class Precision {
  full,       // 32 bits
  mixed,      // convolutions and matrix products in bfloat16, weights and sums in 32 bits
  automatic,  // `mixed` if the processor has bfloat16 in hardware
  int8,       // matrix products of 8-bit integers; not for training, so not in kPrecisionNames
};
inline constexpr const char* kPrecisionNames[] = {"full", "mixed", "auto"};

// The order in which a worker puts the fragments of its task into batches.
enum class BatchOrder {
  shuffled,  // random, as in jobs of 0.1.0
  even,      // as drawn, like `frag fit`; further passes spread each class over all batches
};

// What the optimizer remembers from one task to the next: momentum, means, squares.
enum class OptimizerState {
  fresh,   // nothing, as in jobs of 0.1.0
  worker,  // each worker keeps its own
  mean,    // the state is averaged and sent with the weights, as buffers named "optimizer.*"
};

// The TrainSpec::freeze that freezes all layers but the last. Files write it as "backbone".
inline constexpr std::int64_t kBackbone = -1;

inline constexpr std::int64_t kMostShrink = 16;

// Training settings. Never change an initial value: a stored job or run without the key means it.
struct TrainSpec {
  std::int64_t epochs = 1;
  std::int64_t steps = 0;
  std::int64_t batch = 32;
  OptimiserKind optimizer = OptimiserKind::sgd;
  double learning_rate = 0.01;
  double momentum = 0.9;
  double weight_decay = 0.0;
  Schedule schedule = Schedule::constant;
  double warmup = 0;  // share of all steps, in [0, 1)
  double step_every = 1;
  double step_factor = 0.1;
  double clip = 0;
  double label_smoothing = 0;
  double ema = 0;
  double mixup = 0;
  double cutmix = 0;
  ClassWeighting class_weighting = ClassWeighting::none;
  std::vector<double> class_weights = {};  // for ClassWeighting::given: one per class, above 0
  std::string augment = "turns";           // for parse_augmentation()
  std::int64_t freeze = 0;                 // frozen stages from the input on, or kBackbone
  bool keep_statistics = false;
  double layer_decay = 1;
  double head_rate = 1;
  Precision precision = Precision::full;
  BatchOrder batches = BatchOrder::shuffled;
  OptimizerState state = OptimizerState::fresh;
  double logit_adjustment = 0;
  bool onward = false;
  bool pad = false;
  std::int64_t adapters = 0;  // rank of the low-rank adapters (LoRA); 0: none
  std::int64_t shrink = 1;

  bool operator==(const TrainSpec&) const = default;

  // Whether the learning rate changes during the training.
  bool scheduled() const { return schedule != Schedule::constant || warmup > 0; }
  bool has_momentum() const {
    return optimizer == OptimiserKind::sgd || optimizer == OptimiserKind::nesterov ||
           optimizer == OptimiserKind::muon;
  }
};

// Returns the default `step_every` for `length` epochs or rounds: a third, so the rate falls twice.
inline double usual_step_every(std::int64_t length) {
  const std::int64_t third = (length + 2) / 3;
  return static_cast<double>(third);
}

}  // namespace frag
