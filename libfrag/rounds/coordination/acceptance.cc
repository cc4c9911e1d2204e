// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/acceptance.h"

#include <algorithm>
#include <map>
#include <set>

#include "libfrag/rounds/coordination/speeds.h"

namespace frag::rounds {
namespace {

std::string part_text(const TaskRecord& task) {
  return "part " + std::to_string(task.part);
}

}  // namespace

std::string Acceptance::why_late(const TaskRecord& task) const {
  const JobRecord& job = state_.jobs.at(task.job);
  const RoundState round = state_.round_of(task).state;
  const bool has_quorum = round == RoundState::closed || round == RoundState::closing;
  if (has_quorum && !job.spec.asynchronous()) {
    return "round " + std::to_string(task.round) + " reached its quorum without task " + task.id;
  }
  const std::string name = "job " + std::to_string(task.job);
  return job.state == JobState::finished ? name + " has ended"
                                         : name + " already has all results for its last step";
}

std::optional<std::string> Acceptance::unwanted(const TaskRecord& task) const {
  const JobRecord& job = state_.jobs.at(task.job);
  const bool wanted = job.spec.asynchronous()
                          ? job.state != JobState::finished && places_.next(job) <= job.last_round
                          : state_.round_of(task).state == RoundState::open;
  return wanted ? std::nullopt : std::optional(why_late(task));
}

Judgement Acceptance::judge(const TaskRecord& task, std::int64_t worker) const {
  const std::string name = "task " + task.id;
  if (task.worker != worker) return {Standing::foreign, name + " belongs to another worker"};
  if (task.state == TaskState::accepted) return {Standing::counted, {}};
  if (task.state == TaskState::refused) {
    return {Standing::repeated, name + " already had a result, which was refused"};
  }
  if (task.state == TaskState::late) {
    return {Standing::repeated, "late: " + name + " already had a result, which came too late"};
  }
  if (const auto why = unwanted(task)) return {Standing::late, "late: " + *why};
  if (parts_.taken(task.part)) {
    return {Standing::late,
            "late: another worker's result for " + part_text(task) + " was accepted first"};
  }
  return {};
}

Admission Acceptance::admission_of(const TaskRecord& task) const {
  const JobSpec& spec = state_.jobs.at(task.job).spec;
  Admission admission;
  admission.task = task.id;
  // All versions of a job have the same layout, and the one that the task started from may have
  // been pruned.
  admission.base = state_.rounds.at({task.job, 1}).base;
  admission.norm_limit = spec.norm_limit;
  admission.fragments = task.count > 0 ? task.count : spec.sample.count.value_or(0);
  admission.start = state_.weights.at(task.base).digest;
  admission.dataset = spec.dataset;
  if (spec.compute) admission.computed_bytes = spec.compute->result_bytes;
  const JobRecord& job = state_.jobs.at(task.job);
  admission.tensor_factor = spec.norm_factor;
  admission.measured_from = state_.weights.at(task.base).pruned ? job.weights : task.base;
  return admission;
}

void Acceptance::count_repeated(Change& change, const TaskRecord& task) const {
  change.batch.rounds.push_back(state_.round_of(task));
  ++change.batch.rounds.back().repeated;
}

void Acceptance::count_refusal(Change& change, const TaskRecord& task, std::int64_t worker,
                               const Judgement& judgement) const {
  if (judgement.standing == Standing::repeated) return count_repeated(change, task);
  RoundRecord round = state_.round_of(task);
  const std::string name = state_.workers.at(worker).name;
  if (judgement.standing == Standing::foreign) {
    ++round.foreign;
    change.tell(task.job, round.round, "foreign",
                name + " sent a result for another worker's " + part_text(task));
  } else {
    ++round.late;
    change.batch.members.push_back(state_.member(task.job, worker));
    ++change.batch.members.back().late;
    change.batch.tasks.push_back(task);
    change.batch.tasks.back().state = TaskState::late;
    change.batch.tasks.back().ended = change.now;
    Speeds(state_).learn(change.batch.members.back(), change.batch.tasks.back());
    change.tell(task.job, task.round, "late", name + ", " + part_text(task));
  }
  change.batch.rounds.push_back(round);
}

void Acceptance::accept(Change& change, TaskRecord task, const CheckedResult& result) const {
  task.state = TaskState::accepted;
  task.ended = change.now;
  task.digest = result.digest;
  task.bytes = result.bytes;
  task.norm = result.norm;
  task.report = result.report;
  task.sizes = result.sizes;
  JobRecord job = state_.jobs.at(task.job);
  places_.place(change, job, task);
  change.batch.jobs.push_back(job);
  change.batch.tasks.push_back(task);
  // If it was overdue, other workers may have the same part. Their results are no longer needed.
  for (const TaskRecord* other : state_.tasks.of_part(task.part)) {
    if (job.spec.asynchronous() || other->id == task.id || !held(*other)) continue;
    change.batch.tasks.push_back(*other);
    change.batch.tasks.back().state = TaskState::dead;
  }
  MemberRecord sender = state_.member(task.job, task.worker);
  ++sender.taken;
  sender.accepted = task.id;
  Speeds(state_).learn(sender, task);
  change.batch.members.push_back(sender);
}

void Acceptance::reject(Change& change, TaskRecord task, const std::string& why) const {
  RoundRecord round = state_.round_of(task);
  ++round.refused;
  task.state = TaskState::refused;
  task.ended = change.now;
  change.batch.tasks.push_back(task);
  change.batch.rounds.push_back(round);
  change.tell(task.job, round.round, "refused",
              state_.workers.at(task.worker).name + ", " + part_text(task) + ": " + why);
}

void Acceptance::revoke(Change& change, const std::vector<Blame>& blamed) const {
  if (blamed.empty()) return;
  RoundRecord round = *state_.open_round();
  std::vector<TaskRecord> left = places_.in_round(round.job, round.round);
  std::map<std::int64_t, MemberRecord> senders;
  for (const Blame& one : blamed) {
    const TaskRecord& task = one.task;
    std::erase_if(left, [&](const TaskRecord& other) { return other.id == task.id; });
    change.batch.tasks.push_back(task);
    change.batch.tasks.back().state = TaskState::refused;
    MemberRecord& sender =
        senders.try_emplace(task.worker, state_.member(task.job, task.worker)).first->second;
    --sender.taken;
    if (sender.accepted == task.id) sender.accepted.clear();
    ++round.refused;
    change.tell(task.job, round.round, "refused",
                state_.workers.at(task.worker).name + ", " + part_text(task) + ": " + one.why);
  }
  round.taken = 0;
  round.loss = round.accuracy = round.staleness = 0;
  for (const TaskRecord& task : left) add_result(round, task);
  change.batch.rounds.push_back(round);
  for (const auto& [worker, sender] : senders) change.batch.members.push_back(sender);
}

bool Acceptance::all_refused() const {
  const RoundRecord* round = state_.open_round();
  if (round == nullptr || round->taken > 0) return false;
  std::multiset<std::int64_t> senders;
  for (const auto& [id, task] : state_.tasks)
    if (task.state == TaskState::refused) senders.insert(task.worker);
  return senders.size() >= kMostRefused &&
         std::none_of(state_.tasks.begin(), state_.tasks.end(), [&](const auto& entry) {
           return held(entry.second) && !senders.contains(entry.second.worker);
         });
}

}  // namespace frag::rounds
