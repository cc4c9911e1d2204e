// SPDX-License-Identifier: Apache-2.0
//
// A job for a model that only the user's code knows: what libfrag.submit() sends.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/rounds/job_spec.h"
#include "libfrag/weights/model_weights.h"

namespace frag::trainer {

// The input of a user's model. Zero or empty values are taken from the dataset.
struct OwnInput {
  std::int64_t channels = 0;
  std::vector<double> mean{}, deviation{};  // per channel, in levels of 0 to 255
};

struct OwnJob {
  rounds::JobSpec job;
  rounds::ModelWeights weights;    // with their card
  std::vector<std::string> notes;  // for the user
};

// Builds a job and the card of its `weights` from `keys`, an object with a job file's keys.
// `workers` is the default for "nodes". Errc::bad_input for keys without effect on the user's
// training, and for weights that are not finite; otherwise errors as JobTable and JobData.
OwnJob prepare_own_job(const Json& keys, std::int64_t workers, const OwnInput& input,
                       rounds::ModelWeights weights);

// Throws Errc::refused if `rule` prescribes an optimizer or a loss term, which a user's code lacks.
void check_rule_for_own_training(const rounds::RuleSpec& rule, const TrainSpec& local);

}  // namespace frag::trainer
