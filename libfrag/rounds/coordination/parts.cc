// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/parts.h"

#include <algorithm>
#include <tuple>
#include <vector>

namespace frag::rounds {
namespace {

std::string task_id(const TaskRecord& task, std::int64_t issue) {
  return std::to_string(task.job) + "-" + std::to_string(task.round) + "-" +
         std::to_string(task.part) + "-" + std::to_string(issue);
}

}  // namespace

bool Parts::taken(std::int64_t part) const {
  return std::ranges::any_of(state_.tasks.of_part(part), [&](const TaskRecord* task) {
    return task->state == TaskState::accepted && !state_.asynchronous(*task);
  });
}

bool Parts::blocks_part(const TaskRecord& task) const {
  return task.state == TaskState::leased ||
         (task.state == TaskState::accepted && !state_.asynchronous(task));
}

bool Parts::free(std::int64_t part) const {
  return std::ranges::none_of(state_.tasks.of_part(part),
                              [&](const TaskRecord* task) { return blocks_part(*task); });
}

std::optional<std::int64_t> Parts::part_for(const JobRecord& job, std::int64_t worker,
                                            const IsHere& is_here) const {
  const std::int64_t last = state_.member(job.id, worker).part;
  const auto is_held = [](const TaskRecord* task) { return held(*task); };
  if (last >= 0 && free(last) && std::ranges::none_of(state_.tasks.of_part(last), is_held))
    return last;
  const auto nodes = static_cast<std::size_t>(job.spec.nodes);
  std::vector<bool> is_free(nodes, true);
  std::vector<int> holders(nodes, 0);  // whose tasks are overdue
  for (const auto& [id, task] : state_.tasks) {
    if (blocks_part(task)) is_free[static_cast<std::size_t>(task.part)] = false;
    if (held(task)) ++holders[static_cast<std::size_t>(task.part)];
  }
  if (std::ranges::find(is_free, true) == is_free.end()) return std::nullopt;
  // Leave other workers their parts, because they may have cached data or kept state for them.
  std::vector<bool> is_others(nodes, false);
  for (const MemberRecord* other : state_.members_of(job.id)) {
    if (other->part >= 0 && other->worker != worker && is_here(other->worker))
      is_others[static_cast<std::size_t>(other->part)] = true;
  }
  const auto rank = [&](std::size_t part) {
    return std::tuple<bool, int, bool>(!is_free[part], holders[part], is_others[part]);
  };
  std::size_t best = 0;
  for (std::size_t part = 1; part < nodes; ++part) best = rank(part) < rank(best) ? part : best;
  return static_cast<std::int64_t>(best);
}

bool Parts::has_done_enough(std::int64_t worker) const {
  const RoundRecord& round = *state_.open_round();
  const JobSpec& spec = state_.jobs.at(round.job).spec;
  if (spec.asynchronous()) return false;
  return has_delivered(worker) && round.taken + state_.tasks.leased() >= spec.needed();
}

bool Parts::has_delivered(std::int64_t worker) const {
  return std::ranges::any_of(state_.tasks.of_worker(worker), [](const TaskRecord* task) {
    return task->state == TaskState::accepted;
  });
}

bool Parts::awaits_turn() const {
  const RoundRecord& round = *state_.open_round();
  const RuleSpec& rule = state_.jobs.at(round.job).spec.rule;
  const auto steps = rule.settings.find(kWarmStart);
  if (steps == rule.settings.end() || static_cast<double>(round.round) > steps->second)
    return false;
  return state_.tasks.leased() > 0;
}

// Sets the id and the draw of a new task. Returns the part's previous task: from any round of an
// asynchronous job, else from this round.
std::optional<TaskRecord> Parts::number(TaskRecord& task,
                                        const std::optional<TaskRecord>& newest) const {
  if (state_.asynchronous(task)) {
    task.draw = newest ? newest->draw + 1 : 1;
    task.id = task_id(task, task.draw);
    return newest;
  }
  task.draw = task.round;
  std::optional<TaskRecord> before;
  for (std::int64_t issue = 1;; ++issue) {
    task.id = task_id(task, issue);
    const auto found = state_.tasks.find(task.id);
    if (found == state_.tasks.end()) return before;
    before = found->second;
  }
}

TaskRecord Parts::issue(Change& change, std::int64_t worker, std::int64_t part, std::uint64_t count,
                        const std::optional<TaskRecord>& newest) const {
  RoundRecord round = *state_.open_round();
  TaskRecord task;
  task.job = round.job;
  task.round = round.round;
  task.part = part;
  const std::optional<TaskRecord> before = number(task, newest);
  if (before && (before->state == TaskState::dead || before->state == TaskState::overdue)) {
    ++round.reissued;
    change.batch.rounds.push_back(round);
  }
  task.worker = worker;
  task.issued = change.now;
  task.base = round.base;
  task.count = count;
  change.batch.tasks.push_back(task);
  MemberRecord having = state_.member(round.job, worker);
  if (having.part != part) {
    having.part = part;
    change.batch.members.push_back(having);
  }
  return task;
}

Lease Parts::lease_of(const TaskRecord& task) const {
  const JobSpec& spec = state_.jobs.at(task.job).spec;
  Lease lease;
  lease.task = task.id;
  lease.job = task.job;
  lease.round = task.round;
  lease.part = task.part;
  lease.weights = task.base;
  lease.weights_digest = state_.weights.at(task.base).digest;
  lease.lease_s = spec.lease_s;
  lease.model = spec.model;
  lease.module_sha256 = spec.module_sha256;
  lease.dataset = spec.dataset;
  lease.mirrors = spec.mirrors;
  lease.hosted = spec.hosted;
  if (const auto& all = spec.compute) {
    lease.compute = {all->kind,
                     all->common,
                     {all->parts.at(static_cast<std::size_t>(task.part))},
                     all->result_bytes};
  }
  lease.local = spec.local;
  if (spec.local.scheduled()) lease.rounds = spec.rounds;
  const std::int64_t first = spec.local.batches == BatchOrder::even ? 0 : 1;
  lease.sample =
      sample_of_part(spec.sample, static_cast<std::uint64_t>(task.draw - 1 + first),
                     static_cast<std::uint64_t>(task.part), static_cast<std::uint64_t>(spec.nodes));
  if (task.count > 0) lease.sample.count = task.count;
  lease.rule = spec.rule;
  lease.compression = spec.compression;
  lease.accepted = state_.member(task.job, task.worker).accepted;
  return lease;
}

}  // namespace frag::rounds
