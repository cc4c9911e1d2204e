// SPDX-License-Identifier: Apache-2.0
//
// The interface that trains and evaluates for a worker: our networks (network_learner.h), or a
// user's code (custom_model/). The rest of a worker needs no LibTorch. Belongs to one thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>

#include "libfrag/rounds/messages.h"
#include "libfrag/weights/model_weights.h"
#include "trainer/data/settings/module_file.h"
#include "trainer/data/task_plan.h"
#include "trainer/distributed/worker/computed_part.h"
#include "trainer/distributed/worker/task_memory.h"

namespace frag::trainer {

// The input of a task. Everything that it refers to must outlive it.
struct TaskInput {
  const TaskPlan& plan;
  const rounds::ModelWeights& start;      // the version that the plan names
  const ModelCard& card;                  // of `start`
  const TaskSample& sample;               // the fragments that the plan names
  const ModuleFile* module = nullptr;     // the model's TorchScript file, if it has one
  std::filesystem::path checkpoint = {};  // the file to resume from and save to; empty: none
  std::string start_digest = {};          // of the file of `start`
  bool timed = true;  // false: report 0 seconds, so that the result's size is reproducible
};

struct Trained {
  rounds::ModelWeights weights;
  rounds::ResultReport report;   // loss and accuracy of the last epoch, which may be incomplete
  double images_per_second = 0;  // in the last epoch
  KeptNumbers optimiser;         // the optimizer's state after the training, if the plan keeps it
};

struct TaskProgress {
  std::int64_t steps = 0;  // done
  std::int64_t all = 0;    // of the task
  std::int64_t saved = 0;  // in the checkpoint; 0 without one
};

// Called after every step. An exception from it ends the training.
using AfterStep = std::function<void(const TaskProgress&)>;

class Learner {
 public:
  virtual ~Learner() = default;

  // Called for each lease, before anything is fetched. Throws Errc::refused if this learner must
  // not or cannot work on the job's model. Returns the module that the job names, if any.
  virtual const ModuleFile* admit(std::int64_t job, const std::string& model,
                                  const std::string& module_sha256) = 0;

  // Trains `weights` (with an elastic rule, not input.start) on the task's sample, from the state
  // `optimiser`. The report's `start` and `dataset` stay empty. LossNotFinite if it diverges.
  virtual Trained train(const TaskInput& input, const rounds::ModelWeights& weights,
                        const KeptNumbers& optimiser, const AfterStep& after_step) = 0;

  // Called after train(). May scale `change` by this worker's class frequencies (class_shares.h).
  virtual void weigh(rounds::ModelWeights& /*change*/, const TaskInput& /*input*/) {}

  // The kinds of rounds::Computation that compute() takes.
  virtual rounds::Abilities kinds() const { return {}; }
  // Computes one part of a job of this `kind`. Errc::bad_input if the part or its images are bad.
  virtual ComputedPart compute(const std::string& kind, const PartInput& /*input*/) {
    throw Error(Errc::bad_input, "this worker cannot compute " + kind);
  }

  virtual rounds::Measurement measure(const rounds::EvaluationLease& lease,
                                      const rounds::ModelWeights& weights, const FragmentSet& set,
                                      const ModuleFile* module) = 0;
};

}  // namespace frag::trainer
