// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/simulation/recommendation.h"

#include <algorithm>

#include "libfrag/base/text.h"

namespace frag::trainer {
namespace {

// A gain in speed that is worth a lower quorum.
constexpr double kWorthwhile = 1.2;

// Passes over local sets whose results count.
double passes_per_second(const SimulatedJob& job) {
  const std::int64_t taken = rounds::totals_of(job.outcome.status).taken;
  return static_cast<double>(taken * job.passes) / std::max(job.outcome.seconds, 1e-9);
}

bool less_accurate(const SimulatedJob& one, const SimulatedJob& other) {
  return last_accuracy(one).value_or(0) < last_accuracy(other).value_or(0);
}

}  // namespace

const SimulatedJob& recommended(const std::vector<SimulatedJob>& jobs) {
  const auto best = std::ranges::max_element(jobs, less_accurate);
  if (!last_accuracy(*best)) return *std::ranges::max_element(jobs, {}, passes_per_second);
  const SimulatedJob* chosen = &*best;
  for (const SimulatedJob& job : jobs) {
    const bool equal = last_accuracy(job).value_or(0) >= *last_accuracy(*best) - kEqualAccuracy;
    if (equal && job.outcome.seconds < chosen->outcome.seconds) chosen = &job;
  }
  return *chosen;
}

std::string format_recommendation(const std::vector<SimulatedJob>& jobs) {
  if (jobs.size() < 2) return "";
  const SimulatedJob& chosen = recommended(jobs);
  const std::string what = "Recommended: " + variant_text(chosen, jobs);
  const std::string time = format_seconds(chosen.outcome.seconds);
  const SimulatedJob& best = *std::ranges::max_element(jobs, less_accurate);
  if (!last_accuracy(best))
    return what +
           ".\nIts workers train the most per second; accuracy was not measured.\n"
           "To compare accuracies, simulate a job with [evaluation], without --times-only.\n";
  if (&best == &chosen) return what + ".\nIt is the most accurate, after " + time + ".\n";
  return what + ".\nIt takes " + time + " instead of " + format_seconds(best.outcome.seconds) +
         ", for " + format_fixed(*last_accuracy(best) - *last_accuracy(chosen), 3) +
         " less accuracy.\n";
}

std::string format_suggestion(const SimulatedJob& trained, const std::vector<SimulatedJob>& timed) {
  if (timed.empty()) return "";
  const SimulatedJob& other = recommended(timed);
  if (other.needed == trained.needed ||
      passes_per_second(other) < kWorthwhile * passes_per_second(trained))
    return "";
  return "A quorum of " + std::to_string(other.needed) + " would take " +
         format_seconds(other.outcome.seconds) + " instead of " +
         format_seconds(trained.outcome.seconds) + ".\nTo compare accuracies, add --quorum " +
         std::to_string(other.needed) + "," + std::to_string(trained.needed) + ".\n";
}

}  // namespace frag::trainer
