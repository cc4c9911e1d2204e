// SPDX-License-Identifier: Apache-2.0
//
// Trains and measures our networks and TorchScript modules for a worker.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "trainer/distributed/worker/local_task.h"
#include "trainer/grid/local_training/local_training.h"

namespace frag::trainer {

class NetworkLearner : public Learner {
 public:
  // `modules` are the TorchScript files that this worker may run.
  explicit NetworkLearner(std::vector<ModuleFile> modules = {}) : modules_(std::move(modules)) {}

  const ModuleFile* admit(std::int64_t job, const std::string& model,
                          const std::string& module_sha256) override;
  Trained train(const TaskInput& input, const rounds::ModelWeights& weights,
                const KeptNumbers& optimiser, const AfterStep& after_step) override;
  void weigh(rounds::ModelWeights& change, const TaskInput& input) override;
  rounds::Measurement measure(const rounds::EvaluationLease& lease,
                              const rounds::ModelWeights& weights, const FragmentSet& set,
                              const ModuleFile* module) override;

 private:
  // A network with `weights` for this task. Reuses the last task's network if that fits.
  Network& network_for(const TaskInput& input, const rounds::ModelWeights& weights);

  const std::vector<ModuleFile> modules_;
  std::optional<Network> network_;
  std::vector<std::uint64_t> class_counts_;  // fragments per class in the last trained task
};

// Runs one training task with a fresh NetworkLearner, and returns its result file.
TaskResult do_task(const TaskInput& input, TaskMemory& memory, const AfterStep& after_step = {});

// Accuracy and mean cross-entropy of `weights` over `set`. Weights whose outputs are not finite
// have accuracy 0 and the largest possible loss. Throws Errc::bad_input if the model or module of
// the weights is not the lease's.
rounds::Measurement measure_version(const rounds::EvaluationLease& lease,
                                    const rounds::ModelWeights& weights, const FragmentSet& set,
                                    const ModuleFile* module = nullptr);

}  // namespace frag::trainer
