// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/stragglers.h"

#include <algorithm>
#include <cmath>
#include <vector>

namespace frag::rounds {

void Stragglers::begin(std::int64_t job) {
  if (job != job_.id) job_ = {.id = job};
}

bool Stragglers::applies() const {
  const JobRecord* job = state_.unfinished_job();
  return job != nullptr && job->id == job_.id && job->spec.repeat_after > 0 && !job_.has_own_data;
}

std::optional<Millis> Stragglers::patience(bool is_slow) const {
  if (!job_.usual || !applies()) return std::nullopt;
  const double factor = is_slow ? kLeastRepeatAfter : state_.job(job_.id).spec.repeat_after;
  const Millis scaled = std::llround(factor * static_cast<double>(*job_.usual));
  return is_slow ? scaled : std::max(scaled, *job_.usual + kLeastDelay);
}

std::optional<Millis> Stragglers::due(const TaskRecord& task) const {
  const std::optional<Millis> time = patience(job_.slow.contains(task.worker));
  if (!time || task.state != TaskState::leased) return std::nullopt;
  return task.issued + *time;
}

void Stragglers::look_by(std::optional<Millis> when) {
  if (when) job_.next_look = std::min(job_.next_look.value_or(*when), *when);
}

void Stragglers::note_issued(const TaskRecord& task) {
  look_by(due(task));
}

void Stragglers::note_accepted(const TaskRecord& task) {
  constexpr std::size_t kRemembered = 31;
  const Millis took = task.ended - task.issued;
  if (state_.asynchronous(task)) return;
  if (took <= patience(false).value_or(took)) job_.slow.erase(task.worker);
  job_.durations.push_back(took);
  if (job_.durations.size() > kRemembered) job_.durations.pop_front();
  std::vector<Millis> sorted(job_.durations.begin(), job_.durations.end());
  std::ranges::sort(sorted);
  job_.usual = sorted[(sorted.size() - 1) / 2];
  // No task of the round is older than the round, and thousands would take long to look through.
  const std::optional<Millis> least = patience(!job_.slow.empty());
  if (least && state_.tasks.leased() > 0) look_by(state_.round_of(task).opened + *least);
}

void Stragglers::give_way(Change& change, const TaskRecord& task, const std::string& why) {
  change.batch.tasks.push_back(task);
  change.batch.tasks.back().state = TaskState::overdue;
  if (!job_.slow.insert(task.worker).second) return;
  change.tell(task.job, task.round, "slow",
              state_.workers.at(task.worker).name + ", part " + std::to_string(task.part) + ": " +
                  why + ", so a waiting worker may repeat it");
}

void Stragglers::note_beat(Change& change, const TaskRecord& task, const Beat& beat) {
  if (task.state != TaskState::leased || state_.open_round() == nullptr || !applies()) return;
  if (!beat.trouble.empty()) return give_way(change, task, "it is stuck");
  if (!beat.done) return;
  Progress& last = job_.progress[task.worker];
  if (last.task != task.id || last.done != *beat.done) last = {task.id, *beat.done, change.now};
  // The steps of a large network may be minutes apart.
  const Millis longest = std::max(kLongestStandstill, job_.usual.value_or(0));
  if (change.now - last.since >= longest) give_way(change, task, "it makes no progress");
}

bool Stragglers::look(Change& change) {
  if (!job_.next_look || change.now < *job_.next_look) return false;
  if (state_.open_round() == nullptr) return true;
  for (const auto& [id, task] : state_.tasks) {
    if (const auto when = due(task); when && *when <= change.now)
      give_way(change, task, "it takes much longer than others");
  }
  return true;
}

void Stragglers::done_looking(Millis now) {
  job_.next_look.reset();
  if (state_.open_round() == nullptr) return;
  for (const auto& [id, task] : state_.tasks) {
    if (const auto when = due(task)) look_by(std::max(*when, now + 1));
  }
}

bool Stragglers::should_yield(std::int64_t worker, const std::function<bool(std::int64_t)>& is_idle,
                              Millis now) {
  if (!job_.slow.contains(worker)) return false;
  const RoundRecord& round = *state_.open_round();
  // The others may have been switched off a moment ago.
  const Millis until = round.opened + patience(false).value_or(0);
  if (now >= until) return false;
  const std::int64_t free = state_.job(job_.id).spec.nodes - round.taken - state_.tasks.leased();
  const auto is_faster = [&](const MemberRecord* other) {
    return !job_.slow.contains(other->worker) && is_idle(other->worker);
  };
  if (free <= 0 || std::ranges::count_if(state_.members_of(job_.id), is_faster) < free)
    return false;
  look_by(until);
  return true;
}

}  // namespace frag::rounds
