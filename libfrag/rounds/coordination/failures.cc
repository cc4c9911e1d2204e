// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/failures.h"

#include <algorithm>
#include <utility>

#include "libfrag/rounds/abilities.h"
#include "libfrag/rounds/millis.h"

namespace frag::rounds {
namespace {

bool has_ended_its_task(const Failure& failure) {
  return failure.kind == FailureKind::of_job || failure.kind == FailureKind::of_machine;
}

}  // namespace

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
  failure.is_repeated = noted(job, worker) != nullptr;
  failures_.insert_or_assign({job, worker}, std::move(failure));
}

bool Failures::count_loss(const TaskRecord& task, const std::string& worker) {
  if (losses_.size() >= 2 * Membership::kMostWorkers) losses_.clear();
  Losses& losses = losses_[{task.job, worker}];
  return std::exchange(losses.last, task.id) != task.id && ++losses.tasks >= kLossesOfFailure;
}

void Failures::clear(std::int64_t job, const std::string& worker, std::optional<FailureKind> only) {
  if (!only) losses_.erase({job, worker});
  const Failure* failure = noted(job, worker);
  if (failure == nullptr || failure->kind == FailureKind::barred) return;
  if (!only || failure->kind == *only) failures_.erase({job, worker});
}

void Failures::forget(std::int64_t job) {
  failures_.erase(failures_.lower_bound({job, ""}), failures_.lower_bound({job + 1, ""}));
}

const Failure* Failures::of(const JobRecord& job, const WorkerRecord& worker, Millis now) const {
  const Failure* failure = noted(job.id, worker.name);
  if (failure == nullptr || !has_ended_its_task(*failure)) return failure;
  const TaskRecord* task = leases_.held_by(worker.id);
  const bool has_recovered = task != nullptr && task->job == job.id &&
                             now - task->issued > 2 * failure->took + millis(job.spec.lease_s);
  return has_recovered ? nullptr : failure;
}

std::int64_t Failures::untried_and_resting(std::int64_t job, Millis now) const {
  return std::ranges::count_if(roster_.list(now, [](auto&&...) {}), [&](const GridWorker& one) {
    return one.state == "resting" && noted(job, one.name) == nullptr;
  });
}

std::optional<Obstacle> Failures::obstacle(const JobRecord& job, Millis now) const {
  std::optional<Obstacle> found;
  std::int64_t unable = 0;
  const auto add = [&](const WorkerRecord& worker, const std::string& why, bool is_of_job) {
    ++unable;
    if (!found || (is_of_job && !found->is_of_job)) found = {worker.name + ": " + why, is_of_job};
  };
  for (const auto& [id, worker] : state_.workers) {
    const bool is_here = membership_.is_here(id, now);
    const Abilities* can = membership_.abilities_of(id);
    const bool has_task = leases_.held_by(id) != nullptr;
    if (const Failure* failure = of(job, worker, now)) {
      if (has_task && has_ended_its_task(*failure) && !failure->is_repeated) return std::nullopt;
      if (is_here || now - failure->when < kRetryWithin)
        add(worker, failure->why, failure->kind != FailureKind::of_machine);
    } else if (has_task || (state_.member(job.id, id).taken > 0 && roster_.rests(worker, now))) {
      return std::nullopt;
    } else if (is_here && can != nullptr) {
      const std::string why = unsuitability(job.spec, *can);
      if (why.empty()) return std::nullopt;
      add(worker, why, true);
    }
  }
  // One bad desktop must not empty the queue by day, nor one laptop on battery block it.
  if (found && untried_and_resting(job.id, now) > unable) return std::nullopt;
  return found;
}

}  // namespace frag::rounds
