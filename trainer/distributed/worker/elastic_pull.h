// SPDX-License-Identifier: Apache-2.0
//
// Elastic averaging at the worker, which has its own weights W. They begin as the centre c, the
// aggregator's weights. Each task trains W, subtracts E = a (W - c) from it, and sends -E as its
// change, so that the centre moves by E. Jobs of 0.1.0 subtract E before the training.
#pragma once

#include <vector>

#include "libfrag/rounds/rule_spec.h"
#include "libfrag/weights/model_weights.h"
#include "trainer/distributed/worker/task_memory.h"

namespace frag::trainer {

class ElasticPull {
 public:
  // `pull.elastic` is a. `kept` is what the previous task kept.
  ElasticPull(const rounds::LocalPull& pull, const rounds::ModelWeights& centre, KeptNumbers kept);

  // The weights to train: W, or W - E.
  const rounds::ModelWeights& start() const { return start_; }

  // The change to send: -E, with the statistics of `trained`. Fills kept().
  rounds::ModelWeights change(rounds::ModelWeights trained);

  // For the next task; after change().
  KeptTask kept() { return std::move(kept_); }

 private:
  // Sets difference_ to E for these weights and subtracts it from them.
  void pull(std::vector<float>& own);

  const double share_;
  const bool after_;
  const std::vector<rounds::TensorInfo> tensors_;
  const std::vector<float> centre_;
  std::vector<float> difference_;
  KeptTask kept_;
  rounds::ModelWeights start_;
};

}  // namespace frag::trainer
