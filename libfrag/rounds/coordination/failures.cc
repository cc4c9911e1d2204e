// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/failures.h"

#include "libfrag/rounds/millis.h"

namespace frag::rounds {

const Failure* Failures::noted(std::int64_t job, const std::string& worker) const {
  const auto found = failures_.find({job, worker});
  return found == failures_.end() ? nullptr : &found->second;
}

bool Failures::is_barred(std::int64_t job, const std::string& worker) const {
  const Failure* failure = noted(job, worker);
  return failure != nullptr && failure->kind == FailureKind::barred;
}

bool Failures::is_news(std::int64_t job, const std::string& worker, const Failure& failure) const {
  const Failure* before = noted(job, worker);
  if (before == nullptr) return true;
  return before->kind != FailureKind::barred &&
         (before->why != failure.why || failure.kind == FailureKind::barred);
}

void Failures::note(std::int64_t job, const std::string& worker, Failure failure) {
  if (is_barred(job, worker)) return;
  if (failures_.size() >= 2 * Membership::kMostWorkers) {
    std::erase_if(failures_, [&](const auto& entry) {
      return entry.first.first != job || membership_.named(entry.first.second) == nullptr;
    });
  }
  failures_.insert_or_assign({job, worker}, std::move(failure));
}

void Failures::clear(std::int64_t job, const std::string& worker, std::optional<FailureKind> only) {
  const Failure* failure = noted(job, worker);
  if (failure == nullptr || failure->kind == FailureKind::barred) return;
  if (!only || failure->kind == *only) failures_.erase({job, worker});
}

void Failures::forget(std::int64_t job) {
  failures_.erase(failures_.lower_bound({job, ""}), failures_.lower_bound({job + 1, ""}));
}

const Failure* Failures::of(const JobRecord& job, const WorkerRecord& worker, Millis now) const {
  const Failure* failure = noted(job.id, worker.name);
  if (failure == nullptr || failure->kind == FailureKind::barred ||
      failure->kind == FailureKind::retrying)
    return failure;
  const TaskRecord* task = leases_.held_by(worker.id);
  const bool has_recovered = task != nullptr && task->job == job.id &&
                             now - task->issued > 2 * failure->took + millis(job.spec.lease_s);
  return has_recovered ? nullptr : failure;
}

std::optional<Obstacle> Failures::obstacle(const JobRecord& job, Millis now) const {
  std::optional<Obstacle> found;
  const auto add = [&](const WorkerRecord& worker, const std::string& why, bool is_of_job) {
    if (!found || (is_of_job && !found->is_of_job)) found = {worker.name + ": " + why, is_of_job};
  };
  for (const auto& [id, worker] : state_.workers) {
    const bool is_here = membership_.is_here(id, now);
    const Abilities* can = membership_.abilities_of(id);
    if (const Failure* failure = of(job, worker, now)) {
      if (is_here || now - failure->when < kRetryWithin)
        add(worker, failure->why, failure->kind != FailureKind::of_machine);
    } else if (leases_.held_by(id) != nullptr) {
      return std::nullopt;
    } else if (is_here && can != nullptr) {
      if (job.spec.suits(*can)) return std::nullopt;
      add(worker, "it does not take this kind of work", true);
    }
  }
  return found;
}

}  // namespace frag::rounds
