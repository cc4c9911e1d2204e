// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/speeds.h"

#include <algorithm>
#include <cmath>
#include <vector>

namespace frag::rounds {
namespace {

// The smallest fraction of the sample that a slow worker gets.
constexpr double kLeastShare = 0.05;
// Moving weights takes the same time whatever the count, so a task sized by the exact speed of a
// longer one would be late again.
constexpr double kAfterLate = 0.9;
// Of an unfinished task only an upper bound of the speed is known; halving soon finds one that
// fits.
constexpr double kAfterUnfinished = 0.5;

// Over the whole time that the worker had the lease; 0 if it is unknown.
double per_second(double fragments, const TaskRecord& task, Millis until) {
  const auto seconds = static_cast<double>(until - task.issued) / 1000;
  return seconds > 0 ? fragments / seconds : 0;
}

double fragments_asked(const JobSpec& spec, const TaskRecord& task) {
  return static_cast<double>(task.count > 0 ? task.count : spec.sample.count.value_or(0));
}

}  // namespace

// A late result is not read, so jobs that size tasks count what they asked for.
void Speeds::learn(MemberRecord& sender, const TaskRecord& task) const {
  const JobSpec& spec = state_.jobs.at(task.job).spec;
  const double fragments = spec.work == Work::speed ? fragments_asked(spec, task)
                                                    : static_cast<double>(task.report.fragments);
  const double speed = per_second(fragments, task, task.ended);
  if (speed > 0) sender.speed = task.state == TaskState::late ? kAfterLate * speed : speed;
}

void Speeds::learn_unfinished(Change& change, const TaskRecord& task) const {
  const JobRecord& job = state_.jobs.at(task.job);
  if (job.spec.work != Work::speed || job.state == JobState::finished || !held(task)) return;
  MemberRecord member = state_.member(task.job, task.worker);
  const double most = per_second(fragments_asked(job.spec, task), task, change.now);
  // A higher bound only shows that the worker began late.
  const double known = member.speed > 0
                           ? member.speed
                           : fastest(job.id, [](std::int64_t) { return true; }) / kAfterUnfinished;
  if (most <= 0 || most >= known) return;
  member.speed = kAfterUnfinished * most;
  change.batch.members.push_back(member);
}

double Speeds::fastest(std::int64_t job, const IsHere& is_here) const {
  double speed = 0;
  for (const MemberRecord* member : state_.members_of(job)) {
    if (member->speed > speed && is_here(member->worker)) speed = member->speed;
  }
  return speed;
}

double Speeds::head_start(const JobRecord& job, Millis now) const {
  const std::int64_t needed = job.spec.needed();
  if (job.spec.asynchronous() || state_.open_round()->taken + state_.tasks.leased() < needed)
    return 0;
  std::vector<Millis> starts;
  for (const auto& [id, task] : state_.tasks) {
    if (task.state == TaskState::leased || task.state == TaskState::accepted)
      starts.push_back(task.issued);
  }
  const auto deciding = starts.begin() + (needed - 1);
  std::ranges::nth_element(starts, deciding);
  return static_cast<double>(std::max<Millis>(0, now - *deciding)) / 1000;
}

std::uint64_t Speeds::count_for(const JobRecord& job, std::int64_t worker, const IsHere& is_here,
                                Millis now) const {
  const double speed = state_.member(job.id, worker).speed;
  if (job.spec.work == Work::equal || speed <= 0) return 0;
  const auto full = static_cast<double>(job.spec.sample.count.value_or(0));
  const double seconds = full / std::max(speed, fastest(job.id, is_here)) - head_start(job, now);
  const double count = std::max(kLeastShare * full, speed * seconds);
  return std::max<std::uint64_t>(1, static_cast<std::uint64_t>(std::llround(count)));
}

}  // namespace frag::rounds
