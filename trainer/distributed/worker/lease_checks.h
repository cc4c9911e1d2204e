// SPDX-License-Identifier: Apache-2.0
//
// Checks that a worker has what a lease names: weights of the job's model, and the module to run.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/rounds/messages.h"
#include "libfrag/weights/safetensors.h"
#include "trainer/data/settings/model_card.h"
#include "trainer/data/settings/module_file.h"

namespace frag::trainer {

// The model card of the lease's weights version. Throws Errc::bad_input if its model or module is
// not the lease's.
ModelCard card_of_lease(const rounds::Lease& lease, const rounds::TensorLayout& weights);
ModelCard card_of_lease(const rounds::EvaluationLease& lease, const rounds::TensorLayout& weights);

// Throws Errc::bad_input, which begins with `what`, unless the lease's digest `wanted` is empty or
// is `found`, the digest of the weights.
void check_digest(const std::string& what, std::int64_t version, const std::string& wanted,
                  const std::string& found);

// Reads the TorchScript files that this worker may run. Throws Errc::not_found if one is missing.
std::vector<ModuleFile> read_modules(const std::vector<std::string>& paths);

// The module with this digest; nullptr if `sha256` is empty. Throws Errc::refused if `modules` does
// not contain it: only the operator of a worker decides which programs it runs.
const ModuleFile* module_of_job(std::int64_t job, const std::string& sha256,
                                const std::vector<ModuleFile>& modules);

}  // namespace frag::trainer
