// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/rounds.h"

#include <algorithm>
#include <limits>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/rounds/coordination/jobs.h"
#include "libfrag/rounds/millis.h"

namespace frag::rounds {

Closing Rounds::describe(const RoundRecord& round, std::vector<TaskRecord> results) const {
  const JobSpec& spec = state_.jobs.at(round.job).spec;
  std::sort(results.begin(), results.end(), [&](const TaskRecord& a, const TaskRecord& b) {
    return spec.asynchronous() ? a.order < b.order : a.part < b.part;
  });
  Closing closing;
  closing.job = round.job;
  closing.round = round.round;
  closing.base = round.base;
  closing.version = round.weights;
  closing.rule = spec.rule;
  closing.step.number = round.round;
  closing.step.last = spec.rounds;
  closing.step.nodes = spec.nodes;
  closing.step.window = std::max<std::int64_t>(1, spec.local.steps);
  closing.step.bits = spec.compression.bits_of_steps();
  closing.step.outlier_factor = spec.asynchronous() ? 0 : spec.outlier_factor;
  closing.step.is_uneven = !spec.sample.part_weights.empty() || spec.compression.wire == Wire::dgc;
  for (const TaskRecord& task : results) {
    closing.step.contributions.push_back(
        {task.part, task.report.fragments, round.base - task.base, task.norm, task.report.loss});
    closing.results.push_back({task.id, task.digest});
  }
  return closing;
}

std::optional<Closing> Rounds::closing() const {
  const RoundRecord* round = state_.closing_round();
  if (round == nullptr) return std::nullopt;
  Closing closing = describe(*round, places_.in_round(round->job, round->round));
  closing.version = state_.next_version();
  return closing;
}

const RoundRecord& Rounds::closed(std::int64_t job, std::int64_t round) const {
  const auto found = state_.rounds.find({job, round});
  if (found == state_.rounds.end() || found->second.state != RoundState::closed) {
    throw Error(Errc::not_found,
                "job " + std::to_string(job) + " has no closed round " + std::to_string(round));
  }
  return found->second;
}

std::int64_t Rounds::last_closed(std::int64_t job) const {
  const auto after = state_.rounds.upper_bound({job, std::numeric_limits<std::int64_t>::max()});
  for (auto round = after; round != state_.rounds.begin();) {
    --round;
    if (round->first.first != job) break;
    if (round->second.state == RoundState::closed) return round->first.second;
  }
  return 0;
}

RoundRecord Rounds::next_round(const JobRecord& job, const RoundRecord& before,
                               const Change& change) const {
  RoundRecord round;
  round.job = job.id;
  round.round = before.round + 1;
  round.base = job.weights;
  round.opened = change.now;
  round.deadline = round.opened + millis(job.spec.deadline_s);
  // With an asynchronous rule, results may have arrived while the last round was closing.
  for (const TaskRecord& task : places_.in_round(job.id, round.round)) add_result(round, task);
  if (round.taken >= job.spec.needed()) {
    round.state = RoundState::closing;
    round.closed = round.opened;
  }
  return round;
}

// Dead and refused tasks stay in their round.
void Rounds::move_leases(Change& change, const RoundRecord& before) const {
  for (const auto& [id, task] : state_.tasks) {
    if (!held(task) || task.round != before.round) continue;
    change.batch.tasks.push_back(task);
    change.batch.tasks.back().round = before.round + 1;
  }
}

void Rounds::close(Change& change, const Closing& closing, const std::string& digest,
                   std::uint64_t bytes, const Traffic& traffic) const {
  const RoundRecord* current = state_.closing_round();
  const bool expected = current != nullptr && current->job == closing.job &&
                        current->round == closing.round && closing.version == state_.next_version();
  if (!expected) throw Error(Errc::internal, "close() was called for a round that is not closing");
  JobRecord job = state_.jobs.at(closing.job);
  job.weights = closing.version;
  RoundRecord round = *current;
  round.state = RoundState::closed;
  round.weights = closing.version;
  round.received = traffic.received;
  round.sent = traffic.sent;
  change.batch.rounds.push_back(round);
  change.batch.weights.push_back({closing.version, job.id, closing.round, digest, bytes, false});
  if (closing.round >= job.last_round) {
    const std::string all =
        count_of(static_cast<std::uint64_t>(job.spec.rounds), "round") + " done";
    finish(change, job, ends_early(job) ? job.reason : all);
  } else {
    change.batch.rounds.push_back(next_round(job, *current, change));
    if (job.spec.asynchronous()) move_leases(change, *current);
  }
  change.batch.jobs.push_back(job);
}

std::optional<Millis> Rounds::deadline(Millis grace) const {
  const RoundRecord* round = state_.open_round();
  if (round == nullptr) return std::nullopt;
  const JobRecord& job = state_.jobs.at(round->job);
  if (job.state == JobState::paused || job.spec.asynchronous()) return std::nullopt;
  return std::max(round->deadline, grace);
}

void Rounds::shorten_deadline(Change& change) const {
  const RoundRecord* round = state_.open_round();
  if (round == nullptr) return;
  const Millis latest = change.now + millis(state_.jobs.at(round->job).spec.deadline_s);
  if (round->deadline <= latest) return;
  change.batch.rounds.push_back(*round);
  change.batch.rounds.back().deadline = latest;
}

void Rounds::pass_deadline(Change& change) const {
  const RoundRecord& round = *state_.open_round();
  const JobRecord& job = state_.jobs.at(round.job);
  const std::string have = std::to_string(round.taken) + " of " +
                           std::to_string(job.spec.needed()) + " results at the deadline";
  if (job.spec.below_quorum == BelowQuorum::close && round.taken >= job.spec.at_least) {
    change.batch.rounds.push_back(round);
    change.batch.rounds.back().state = RoundState::closing;
    change.batch.rounds.back().closed = change.now;
    change.tell(round.job, round.round, "below quorum", have + ": the round closes with these");
    return;
  }
  extend(change, round);
  if (job.spec.below_quorum == BelowQuorum::pause) {
    change.batch.jobs.push_back(job);
    change.batch.jobs.back().state = JobState::paused;
    change.batch.jobs.back().reason = have;
    change.tell(round.job, round.round, "paused", have);
  } else if (!job.spec.compute) {  // whose deadline only lets others take over from slow workers
    change.tell(round.job, round.round, "extended", have);
  }
}

// Held leases stay valid, but their parts may also be given to other workers, so that a worker that
// hangs cannot block the round.
void Rounds::extend(Change& change, RoundRecord round) const {
  const Millis length = millis(state_.jobs.at(round.job).spec.deadline_s);
  round.deadline += ((change.now - round.deadline) / length + 1) * length;
  ++round.extended;
  change.batch.rounds.push_back(round);
  for (const auto& [id, task] : state_.tasks) {
    if (task.state != TaskState::leased) continue;
    change.batch.tasks.push_back(task);
    change.batch.tasks.back().state = TaskState::overdue;
  }
}

}  // namespace frag::rounds
