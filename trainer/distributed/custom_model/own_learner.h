// SPDX-License-Identifier: Apache-2.0
//
// Lets a user's own code train and measure for a worker: what libfrag.Worker runs.
#pragma once

#include <functional>
#include <utility>

#include "trainer/distributed/custom_model/own_batches.h"

namespace frag::trainer {

// Valid during one call of the user's code.
struct OwnTask {
  const rounds::ModelWeights& weights;
  const ModelCard& card;
  OwnBatches& batches;
  std::int64_t round = 0;
  std::int64_t part = 0;
};

struct OwnAnswer {
  rounds::ModelWeights weights;  // in any order, with any kinds; none after an evaluation
  double loss = 0;               // both 0: not reported
  double accuracy = 0;
};

using OwnCode = std::function<OwnAnswer(const OwnTask&)>;

class OwnLearner : public Learner {
 public:
  // `model` has the tensors of the user's model. train() and measure() throw Errc::refused for a
  // job with others, before they call `code`.
  OwnLearner(rounds::TensorLayout model, OwnCode code)
      : model_(std::move(model)), code_(std::move(code)) {}

  // Any job with the same tensors will do; a module is not run.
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
