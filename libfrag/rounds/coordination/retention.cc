// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/retention.h"

#include "libfrag/rounds/coordination/measurements.h"

namespace frag::rounds {

std::set<std::int64_t> Retention::kept_weights(const JobRecord& job) const {
  std::set<std::int64_t> kept;
  const MeasurementRecord* best = nullptr;
  for (const auto& [version, record] : state_.measurements) {
    if (record.job != job.id) continue;
    if (best == nullptr || record.measurement.accuracy > best->measurement.accuracy) best = &record;
  }
  if (best != nullptr) kept.insert(best->measurement.weights);
  for (const WeightsRecord& weights : due_measurements(state_, job)) kept.insert(weights.version);
  for (const auto& [id, task] : state_.tasks) {
    if (held(task)) kept.insert(task.base);
  }
  for (const auto& [version, weights] : state_.weights) {
    const bool is_new = version > job.weights - job.spec.keep_weights;
    if (weights.job == job.id && (weights.round == 0 || is_new)) kept.insert(version);
  }
  return kept;
}

void Retention::prune_weights(Change& change) const {
  for (const auto& [id, job] : state_.jobs) {
    if (job.spec.keep_weights == 0) continue;
    const std::set<std::int64_t> kept = kept_weights(job);
    for (const auto& [version, weights] : state_.weights) {
      if (weights.job != id || weights.pruned || kept.contains(version)) continue;
      change.batch.weights.push_back(weights);
      change.batch.weights.back().pruned = true;
    }
  }
}

const RoundRecord* Retention::outdated_round() const {
  if (state_.current == 0) return nullptr;
  const JobRecord& newest = state_.jobs.at(state_.current);
  const std::int64_t old = rounds_.last_closed(newest.id) - newest.spec.keep;
  return newest.spec.keep > 0 && old >= 1 ? &rounds_.closed(newest.id, old) : nullptr;
}

bool Retention::keeps(const TaskRecord& task) const {
  if (task.state != TaskState::accepted) return false;
  const std::int64_t keep = state_.jobs.at(task.job).spec.keep;
  return keep == 0 || task.round > rounds_.last_closed(task.job) - keep;
}

}  // namespace frag::rounds
