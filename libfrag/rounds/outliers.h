// SPDX-License-Identifier: Apache-2.0
//
// Finds the results of a round that would spoil its mean: changes with a far larger norm than the
// others, or in the opposite direction. coordination/screening.h refuses grosser faults on arrival,
// but cannot wait for other results; this compares a complete round. docs/reference/rules.md has
// the limits. The answer depends only on the files and the step, so a replay finds the same.
#pragma once

#include <filesystem>
#include <vector>

#include "libfrag/rounds/rule.h"

namespace frag::rounds {

// Returns the outliers among `results`, which change the weights `base`: by ascending index, and at
// most half of the results. None if step.outlier_factor is 0. Errors as ResultReader.
std::vector<Outlier> outliers_in(const Step& step, const std::filesystem::path& base,
                                 const std::vector<std::filesystem::path>& results);

}  // namespace frag::rounds
