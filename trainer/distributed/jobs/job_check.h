// SPDX-License-Identifier: Apache-2.0
//
// Checks before a job is submitted: can its workers do it?
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "libfrag/rounds/job_spec.h"
#include "trainer/data/settings/target.h"

namespace frag::trainer {

// Class weights for each of `nodes` nodes: each set of shares is one draw from a symmetric
// Dirichlet distribution (Hsu et al. 2019), adjusted so that all nodes together have equal shares
// of the classes. A smaller `concentration` gives larger differences between nodes. The weights are
// whole numbers that sum to 10,000 or slightly less; a class with too small a share is left out.
std::vector<ClassWeights> dirichlet_weights(const std::vector<std::string>& classes,
                                            std::int64_t nodes, double concentration,
                                            std::uint64_t seed);

// Throws Errc::bad_input if the settings contradict each other.
void check_settings(const rounds::JobSpec& job);

// The same, and throws Errc::bad_input or Errc::not_found, naming the node or the evaluation, if
// the dataset lacks the fragments that a sample asks for.
void check_job(const rounds::JobSpec& job, const Catalog& catalog, Target target = Target::item);

}  // namespace frag::trainer
