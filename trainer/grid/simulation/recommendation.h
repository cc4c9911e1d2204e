// SPDX-License-Identifier: Apache-2.0
//
// Which of several simulated jobs to choose, and what the choice costs. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "trainer/grid/simulation/trade_table.h"

namespace frag::trainer {

// Accuracies this close are taken as equal: other seeds differ as much.
inline constexpr double kEqualAccuracy = 0.01;

// The fastest job whose accuracy equals the best one's. If nothing was trained: the job with the
// most training per second that counts. `jobs` has at least one element.
const SimulatedJob& recommended(const std::vector<SimulatedJob>& jobs);

// One or two sentences. Empty for fewer than two jobs.
std::string format_recommendation(const std::vector<SimulatedJob>& jobs);

// For one job that was trained, with the same job at other quorums whose times alone are known:
// suggests to compare one that makes more of its workers. Empty if there is none.
std::string format_suggestion(const SimulatedJob& trained, const std::vector<SimulatedJob>& timed);

}  // namespace frag::trainer
