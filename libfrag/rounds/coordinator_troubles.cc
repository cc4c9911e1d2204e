// SPDX-License-Identifier: Apache-2.0
//
// The coordinator's part about workers that fail or rest, their links, and jobs that no worker can
// do.
#include <algorithm>

#include "libfrag/base/unicode.h"
#include "libfrag/rounds/abilities.h"
#include "libfrag/rounds/coordinator.h"
#include "libfrag/rounds/millis.h"

namespace frag::rounds {

std::string Coordinator::name_of_worker(std::int64_t worker) const {
  const auto found = state_.workers.find(worker);
  return found == state_.workers.end() ? "" : found->second.name;
}

void Coordinator::note_failure(std::int64_t job, const std::string& name, Failure failure) {
  failure.why = one_line(failure.why, kBytesOfReason);
  failure.when = clock_();
  if (failures_.is_news(job, name, failure)) {
    const RoundRecord* round = state_.current_round();
    Change told = change();
    told.tell(job, round != nullptr && round->job == job ? round->round : 0,
              failure.kind == FailureKind::barred ? "barred" : "failed", name + ": " + failure.why);
    commit(told);
  }
  failures_.note(job, name, std::move(failure));
}

// A process that crashes cannot say why, and its successor would take the same task.
void Coordinator::note_loss(const TaskRecord& task) {
  const std::string name = name_of_worker(task.worker);
  const Failure* told =
      failures_.of(state_.job(task.job), state_.workers.at(task.worker), clock_());
  if (told != nullptr && told->kind == FailureKind::retrying) return;  // that is the better reason
  if (!failures_.count_loss(task, name)) return;
  note_failure(task.job, name,
               {.why = "it has fallen silent or started again in " +
                       std::to_string(Failures::kLossesOfFailure) +
                       " tasks in a row; its own output may show a crash, or a lack of memory",
                .took = clock_() - task.issued});
}

void Coordinator::bar(std::int64_t job, const std::string& name, const std::string& why) {
  check_worker_name(name);
  note_failure(state_.job(job).id, name, {FailureKind::barred, why});
}

std::optional<Obstacle> Coordinator::obstacle() const {
  const JobRecord* job = state_.unfinished_job();
  if (state_.open_round() == nullptr || job->state != JobState::open) return std::nullopt;
  return failures_.obstacle(*job, clock_());
}

// It names no worker and no reason, because /healthz shows it without a token.
std::string Coordinator::stranded() const {
  const JobRecord* job = state_.unfinished_job();
  const auto has_failed = [&](const auto& entry) {
    return failures_.of(*job, entry.second, clock_()) != nullptr;
  };
  if (obstacle() && std::ranges::any_of(state_.workers, has_failed))
    return "every worker that could take its tasks has failed";
  return report().stranded(progress_, clock_());
}

std::string Coordinator::reason_to_make_way() {
  const JobRecord* job = state_.unfinished_job();
  if (job == nullptr) return {};
  const Millis now = clock_(), patience = millis(std::max(job->spec.deadline_s, job->spec.lease_s));
  if (job->state == JobState::awaiting_weights) {
    const bool blocks = now - progress_ > patience && !queue().empty();
    return blocks ? "because its first weights have not arrived, and other jobs wait" : "";
  }
  const std::optional<Obstacle> found = obstacle();
  if (!found) {
    blocked_.reset();
    return {};
  }
  if (!blocked_) blocked_ = now;
  // The owner of a computation can do it without the grid, and so loses nothing.
  const bool helps = job->spec.compute || (found->is_of_job && !queue().empty());
  return helps && now - *blocked_ >= (job->spec.compute ? millis(job->spec.lease_s) : patience)
             ? kNobodyCan + found->why
             : "";
}

void Coordinator::describe(std::int64_t worker, const Machine& machine) {
  roster_.describe(state_.workers.at(worker).name, machine, clock_());
}

void Coordinator::note_activity(std::int64_t worker, const Activity& told) {
  const WorkerRecord& record = state_.workers.at(worker);
  if (told.spent) roster_.note_spent(record.name, record.job, *told.spent, clock_());
  if (told.link) roster_.note_link(record.name, *told.link, clock_());
}

bool Coordinator::lacks_link(std::int64_t worker) const {
  const Abilities* can = membership_.abilities_of(worker);
  return can != nullptr && has_ability(*can, kProbes) &&
         !roster_.knows_link(name_of_worker(worker), clock_());
}

std::vector<std::optional<Link>> Coordinator::links() const {
  std::vector<std::optional<Link>> links;
  for (const auto& [id, worker] : state_.workers) {
    const Abilities* can = membership_.abilities_of(id);
    if (can == nullptr || !has_ability(*can, kReadsHosted) || !membership_.is_here(id, clock_()))
      continue;
    const std::optional<Link> link = roster_.activity_of(worker.name, false).link;
    if (link || lacks_link(id)) links.push_back(link);
  }
  return links;
}

void Coordinator::note_absence(const std::string& name, const Machine& machine, Absence absence) {
  roster_.note_absence(name, std::move(absence), clock_());
  roster_.describe(name, machine, clock_());
}

std::vector<GridWorker> Coordinator::grid_workers() const {
  const JobRecord* job = state_.unfinished_job();
  const Millis now = clock_();
  return roster_.list(now, [&](const WorkerRecord& record, GridWorker& worker) {
    const Failure* failure = job == nullptr ? nullptr : failures_.of(*job, record, now);
    const bool works =
        leases_.held_by(record.id) != nullptr || measurements_.measures(record.id, now);
    worker.state = failure != nullptr ? "failing" : works ? "working" : "waiting";
    if (failure != nullptr) worker.reason = failure->why;
    worker.activity = roster_.activity_of(record.name, leases_.held_by(record.id) != nullptr);
  });
}

}  // namespace frag::rounds
