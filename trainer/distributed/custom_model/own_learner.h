// SPDX-License-Identifier: Apache-2.0
//
// Lets a user's own code train and measure for a worker: what libfrag.Worker runs.
#pragma once

#include <functional>
#include <utility>

#include "trainer/distributed/custom_model/own_batches.h"

namespace frag::trainer {

// What the user's code gets for one training task or evaluation. Valid only during that call.
struct OwnTask {
  const rounds::ModelWeights& weights;
  const ModelCard& card;
  OwnBatches& batches;
  std::int64_t round = 0;
  std::int64_t part = 0;
};

struct OwnAnswer {
  rounds::ModelWeights weights;  // tensors in any order and of any kinds; none after an evaluation
  double loss = 0;               // if `loss` and `accuracy` are both 0, neither was reported
  double accuracy = 0;
};

using OwnCode = std::function<OwnAnswer(const OwnTask&)>;

class OwnLearner : public Learner {
 public:
  // `model` lists the tensors of the user's model. train() and measure() throw Errc::refused for a
  // job with other tensors, before they call `code`.
  OwnLearner(rounds::TensorLayout model, OwnCode code)
      : model_(std::move(model)), code_(std::move(code)) {}

  // Admits every job and runs no TorchScript module; train() and measure() check the tensors.
  const ModuleFile* admit(std::int64_t, const std::string&, const std::string&) override {
    return nullptr;
  }
  Trained train(const TaskInput& input, const rounds::ModelWeights& weights,
                const KeptNumbers& optimiser, const AfterStep& after_step) override;
  rounds::Measurement measure(const rounds::EvaluationLease& lease,
                              const rounds::ModelWeights& weights, const FragmentSet& set,
                              const ModuleFile* module) override;

 private:
  OwnAnswer call(const OwnTask& task) const;

  const rounds::TensorLayout model_;
  const OwnCode code_;
};

}  // namespace frag::trainer
