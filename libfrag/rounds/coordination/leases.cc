// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/leases.h"

#include <algorithm>

#include "libfrag/rounds/millis.h"

namespace frag::rounds {

void Leases::restart(Millis now) {
  for (const auto& [id, task] : state_.tasks) {
    if (held(task)) renew(task, now);
  }
  if (const JobRecord* job = state_.unfinished_job()) grace_ = now + millis(job->spec.lease_s);
}

void Leases::renew(const TaskRecord& task, Millis now) {
  end(task.id);
  const Millis until = now + millis(state_.jobs.at(task.job).spec.lease_s);
  ends_[task.id] = until;
  in_order_.emplace(until, task.id);
}

void Leases::end(const std::string& task) {
  const auto found = ends_.find(task);
  if (found == ends_.end()) return;
  in_order_.erase({found->second, task});
  ends_.erase(found);
}

void Leases::end_all() {
  ends_.clear();
  in_order_.clear();
}

const TaskRecord* Leases::held_task(const std::string& id) const {
  const auto found = state_.tasks.find(id);
  return found != state_.tasks.end() && held(found->second) ? &found->second : nullptr;
}

std::vector<TaskRecord> Leases::dead(Millis now) const {
  std::vector<TaskRecord> tasks;
  for (const auto& [until, id] : in_order_) {
    if (until > now) break;
    if (const TaskRecord* task = held_task(id)) tasks.push_back(*task);
  }
  std::ranges::sort(tasks, {}, &TaskRecord::id);
  return tasks;
}

std::optional<Millis> Leases::next_end() const {
  for (const auto& [until, id] : in_order_) {
    if (held_task(id) != nullptr) return until;
  }
  return std::nullopt;
}

const TaskRecord* Leases::held_by(std::int64_t worker) const {
  for (const TaskRecord* task : state_.tasks.of_worker(worker)) {
    if (held(*task)) return task;
  }
  return nullptr;
}

}  // namespace frag::rounds
