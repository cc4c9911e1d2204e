// SPDX-License-Identifier: Apache-2.0
//
// Compares simulated jobs with different quorums, rules or passes: as a table, a page and JSON.
// Pure functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "trainer/grid/simulation/virtual_rounds.h"

namespace frag::trainer {

struct SimulatedJob {
  std::int64_t needed = 0;  // results per step of the server
  bool has_quorum = true;   // false with an asynchronous rule
  std::int64_t nodes = 0;
  std::string rule;
  std::int64_t passes = 1;  // over the local set, in each task
  VirtualOutcome outcome;
  std::vector<double> round_ends;  // end of each closed round, in virtual seconds
};

// nullopt if nothing was measured.
std::optional<double> best_accuracy(const SimulatedJob& job);
std::optional<double> last_accuracy(const SimulatedJob& job);

// What distinguishes the job from the others: "quorum 8 of 10, rule mean, 3 passes".
std::string variant_text(const SimulatedJob& job, const std::vector<SimulatedJob>& jobs);

// `jobs` has at least one element. No line of format_trade is wider than 80 columns.
std::string format_trade(const std::vector<SimulatedJob>& jobs);
std::string trade_page(const std::string& title, const std::vector<SimulatedJob>& jobs);
Json trade_json(const std::vector<SimulatedJob>& jobs);

}  // namespace frag::trainer
