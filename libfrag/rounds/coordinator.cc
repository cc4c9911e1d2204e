// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordinator.h"

#include <algorithm>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/rounds/abilities.h"
#include "libfrag/rounds/coordination/queue.h"
#include "libfrag/rounds/millis.h"
#include "libfrag/rounds/usual_settings.h"

namespace frag::rounds {

Coordinator::Coordinator(Store& store, Clock clock) : store_(store), clock_(std::move(clock)) {
  state_.apply(store_.load());
  leases_.restart(clock_());
  membership_.restart(clock_());
  stragglers_.begin(state_.current);
  progress_ = clock_();
  Change shortened = change();
  rounds_.shorten_deadline(shortened);
  commit(shortened);
}

bool Coordinator::commit(const Change& change) {
  const Batch& batch = change.batch;
  if (batch.empty()) return false;
  store_.write(batch);
  state_.apply(batch);
  ++changes_;
  if (!batch.tasks.empty() || !batch.rounds.empty() || !batch.jobs.empty())
    state_.drop_closed_tasks();
  return true;
}

std::int64_t Coordinator::submit(const JobSpec& spec, const Submitter& by) {
  if (!spec.calls.is_null()) needs_of_calls(spec.calls);  // refuses malformed ones
  Change submitted = change();
  const std::int64_t job = jobs_.submit(submitted, spec, by);
  commit(submitted);
  if (!by.queues) progress_ = submitted.now;
  return job;
}

std::int64_t Coordinator::open(std::int64_t job, const std::string& digest, std::uint64_t bytes) {
  Change opened = change();
  const std::int64_t version = jobs_.open(opened, job, digest, bytes);
  if (commit(opened) && version >= 0) run();
  return version;
}

void Coordinator::start(std::int64_t job) {
  Change started = change();
  jobs_.start(started, job);
  commit(started);
  run();
}

// Call when a job begins to hand out tasks.
void Coordinator::run() {
  progress_ = clock_();
  blocked_.reset();
  stragglers_.begin(state_.current);
  ++openings_;
}

void Coordinator::remove(std::int64_t job) {
  Change removed = change();
  jobs_.remove(removed, job);
  commit(removed);
  failures_.forget(job);
  ++openings_;  // its evaluators have nothing left to do
}

void Coordinator::pause(std::int64_t job, const std::string& why) {
  Change paused = change();
  jobs_.pause(paused, job, why);
  commit(paused);
}

void Coordinator::resume(std::int64_t job) {
  Change resumed = change();
  jobs_.resume(resumed, job);
  if (commit(resumed)) run();
}

void Coordinator::stop(std::int64_t job, const std::string& why, StopCause cause) {
  Change stopped = change();
  jobs_.stop(stopped, job, why, cause);
  if (!commit(stopped)) return;
  if (state_.unfinished_job() == nullptr) leases_.end_all();
  ++openings_;
}

void Coordinator::advance() {
  tell_of_gone();
  bury_dead();
  const Millis now = clock_();
  if (const auto due = rounds_.deadline(leases_.grace()); due && now >= *due) {
    Change passed = change();
    rounds_.pass_deadline(passed);
    commit(passed);
    ++openings_;
  }
  if (Change overdue = change(); stragglers_.look(overdue)) {
    commit(overdue);
    stragglers_.done_looking(now);
    ++openings_;
  }
  if (membership_.end_rests(now)) ++openings_;
  if (measurements_.end_claims(now)) ++openings_;
}

// Every request advances, and this looks at all workers, so it does that only once a second.
void Coordinator::tell_of_gone() {
  const RoundRecord* round = state_.open_round();
  if (round == nullptr || clock_() < next_look_for_gone_) return;
  Change told = change();
  const std::vector<std::int64_t> gone = membership_.newly_gone(round->job, told.now);
  for (const std::int64_t worker : gone) {
    const WorkerRecord& record = state_.workers.at(worker);
    if (!roster_.rests(record, told.now))
      told.tell(round->job, round->round, "gone", record.name + " no longer answers");
  }
  commit(told);
  for (const std::int64_t worker : gone) membership_.note_gone(worker);
  next_look_for_gone_ = told.now + 1000;
}

void Coordinator::bury_dead() {
  if (state_.open_round() == nullptr) return;
  Change buried = change();
  for (const TaskRecord& task : leases_.dead(buried.now)) {
    buried.batch.tasks.push_back(task);
    buried.batch.tasks.back().state = TaskState::dead;
    buried.tell(task.job, task.round, "silent",
                state_.workers.at(task.worker).name + ", part " + std::to_string(task.part));
  }
  if (!commit(buried)) return;
  for (const TaskRecord& task : buried.batch.tasks) leases_.end(task.id);
  ++openings_;
  for (const TaskRecord& task : buried.batch.tasks) note_loss(task);
}

std::optional<Millis> Coordinator::next_due() const {
  std::optional<Millis> due;
  const auto consider = [&](std::optional<Millis> when) {
    if (when) due = due ? std::min(*due, *when) : *when;
  };
  consider(membership_.next_end_of_rest());
  consider(measurements_.next_end_of_claim());
  consider(stragglers_.next_look());
  consider(rounds_.deadline(leases_.grace()));
  if (state_.open_round() != nullptr) consider(leases_.next_end());
  return due;
}

void Coordinator::close(const Closing& closing, const std::string& digest, std::uint64_t bytes,
                        const std::vector<Outlier>& left_out) {
  Change closed = change();
  for (const auto& [result, why] : left_out) {
    const TaskRecord task = task_of(closing.results.at(result).task);
    closed.tell(closing.job, closing.round, "left out", name_of_worker(task.worker) + ": " + why);
  }
  rounds_.close(closed, closing, digest, bytes, traffic_);
  commit(closed);
  traffic_ = {};
  progress_ = closed.now;
  const JobRecord& job = state_.jobs.at(closing.job);
  if (job.state == JobState::finished || !job.spec.asynchronous()) {
    leases_.end_all();
    membership_.end_all_rests();
  }
  ++openings_;
}

std::vector<TaskRecord> Coordinator::queued() const {
  const RoundRecord* round = state_.closing_round();
  return round == nullptr ? std::vector<TaskRecord>() : places_.queued_after(*round);
}

Closing Coordinator::closed(std::int64_t job, std::int64_t round) const {
  const RoundRecord& record = rounds_.closed(job, round);
  return rounds_.describe(record, store_.accepted(job, round));
}

Prunable Coordinator::prune() {
  Change pruned = change();
  retention_.prune_weights(pruned);
  commit(pruned);
  Prunable gone;
  for (const WeightsRecord& weights : pruned.batch.weights) gone.weights.push_back(weights.version);
  if (const RoundRecord* old = retention_.outdated_round())
    gone.results = closed(old->job, old->round).results;
  return gone;
}

void Coordinator::count_bytes(std::uint64_t received, std::uint64_t sent) {
  traffic_.received += received;
  traffic_.sent += sent;
}

JobStatus Coordinator::status(std::int64_t job, std::int64_t most_rounds) const {
  JobStatus status = report().status(job, most_rounds, traffic_, clock_());
  if (job == state_.current) {
    status.stranded = stranded();
    status.shortage = report().shortage(clock_());
  }
  for (WorkerStatus& worker : status.workers) {
    const Failure* failure =
        failures_.of(state_.job(job), *membership_.named(worker.name), clock_());
    if (failure != nullptr) worker.failure = failure->why;
    worker.activity = roster_.activity_of(worker.name, worker.state == "training", job);
  }
  status.links = limit_of_links(state_.job(job).spec, status);
  if (state_.job(job).state != JobState::queued) return status;
  status.ahead = std::ranges::find(queue(), job) - queue().begin();
  if (state_.unfinished_job() != nullptr) ++status.ahead;
  return status;
}

const std::vector<std::int64_t>& Coordinator::queue() const {
  if (queue_as_of_ != changes_) queue_ = queue_order(state_);
  queue_as_of_ = changes_;
  return queue_;
}

std::int64_t Coordinator::newest_job() const {
  if (state_.jobs.empty()) throw Error(Errc::not_found, "no job has been submitted yet");
  const std::int64_t job = numbers().current;
  if (job == 0) throw Error(Errc::not_found, "all jobs were removed");
  return job;
}

JobNumbers Coordinator::numbers() const {
  JobNumbers numbers;
  std::int64_t last_turn = -1;
  for (const auto& [id, job] : state_.jobs) {
    numbers.submitted = id;
    if (job.removed) continue;
    numbers.kept.push_back(id);
    if (job.state == JobState::queued) ++numbers.queued;
    const std::int64_t turn = had_its_turn(job) ? job.turn : -1;
    if (turn < last_turn) continue;
    last_turn = turn;
    numbers.current = id;
  }
  return numbers;
}

std::optional<WeightsRecord> Coordinator::weights(std::int64_t version) const {
  const auto found = state_.weights.find(version);
  return found == state_.weights.end() ? std::nullopt : std::optional(found->second);
}

Joined Coordinator::join(const std::string& name, const std::string& joined_by) {
  Change joining = change();
  const Joined joined = membership_.join(joining, name, joined_by);
  if (const TaskRecord* task = leases_.held_by(joined.worker)) {
    joining.batch.tasks.push_back(*task);
    joining.batch.tasks.back().state = TaskState::dead;
  }
  commit(joining);
  for (const TaskRecord& given_up : joining.batch.tasks) leases_.end(given_up.id);
  for (const std::int64_t gone : joining.batch.forgotten) membership_.forget(gone);
  // Thousands may join within seconds, and each opening wakes all that wait.
  if (!joining.batch.tasks.empty() || measurements_.measures(joined.worker, joining.now))
    ++openings_;
  measurements_.give_up(joined.worker);
  membership_.end_rest(joined.worker);
  hear(joined.worker, 0);
  for (const TaskRecord& given_up : joining.batch.tasks) note_loss(given_up);
  return joined;
}

std::optional<WorkerRecord> Coordinator::here(const std::string& name) const {
  const WorkerRecord* worker = membership_.named(name);
  const bool is_here = worker != nullptr && membership_.is_here(worker->id, clock_());
  return is_here ? std::optional(*worker) : std::nullopt;
}

void Coordinator::hear(std::int64_t worker, Millis wait) {
  membership_.hear(worker, wait, clock_());
}

const JobRecord* Coordinator::job_of_worker(std::int64_t worker, const Abilities& can) {
  if (membership_.is_free(worker, clock_())) {
    const JobRecord* open = state_.unfinished_job();
    if (open == nullptr || open->state == JobState::awaiting_weights) return nullptr;
    if (!unsuitability(open->spec, can).empty()) return nullptr;
    Change entered = change();
    membership_.enter(entered, worker, open->id);
    commit(entered);
  }
  return &state_.jobs.at(state_.workers.at(worker).job);
}

OfferKind Coordinator::present(std::int64_t worker, Millis wait, bool evaluates) {
  hear(worker, wait);
  const auto job = state_.jobs.find(state_.workers.at(worker).job);
  const bool over = !membership_.is_free(worker, clock_()) &&
                    job->second.state == JobState::finished &&
                    (!evaluates || due_measurements(state_, job->second).empty());
  return over ? OfferKind::finished : OfferKind::wait;
}

Offer<Lease> Coordinator::next_task(std::int64_t worker, Millis wait, const Abilities& can) {
  advance();
  membership_.set_abilities(worker, can);
  const JobRecord* job = job_of_worker(worker, can);
  hear(worker, wait);
  if (job == nullptr) return {};
  if (job->state == JobState::finished) return {OfferKind::finished, {}};
  if (has_ability(can, kHasOwnData) || has_ability(can, kRepeatsItself))
    stragglers_.note_own_data();
  if (has_ability(can, kHasOwnData) && job->spec.has_usual_quorum) {
    Change raised = change();
    need_every_node(raised.batch.jobs.emplace_back(*job).spec);
    commit(raised);
  }
  if (state_.open_round() == nullptr) return {};
  // A worker that already holds a task asks again if it never got the answer. It gets the same
  // task.
  if (const TaskRecord* task = leases_.held_by(worker)) {
    leases_.renew(*task, clock_());
    return {OfferKind::task, parts_.lease_of(*task)};
  }
  const auto is_idle = [this](std::int64_t other) { return this->is_idle(other); };
  const bool waits = job->state == JobState::paused || membership_.is_resting(worker) ||
                     parts_.has_done_enough(worker) || parts_.awaits_turn() ||
                     failures_.is_barred(job->id, name_of_worker(worker)) ||
                     stragglers_.should_yield(worker, is_idle, clock_());
  return waits ? Offer<Lease>{} : grant(*job, worker);
}

// Whether the worker would take a part of the open round if it asked.
bool Coordinator::is_idle(std::int64_t worker) const {
  const auto record = state_.workers.find(worker);
  const bool asks_for_tasks = membership_.abilities_of(worker) != nullptr;  // unlike an evaluator
  return asks_for_tasks && record != state_.workers.end() && record->second.job == state_.current &&
         membership_.is_here(worker, clock_()) && !membership_.is_resting(worker) &&
         leases_.held_by(worker) == nullptr && !parts_.has_done_enough(worker) &&
         failures_.of(state_.job(state_.current), record->second, clock_()) == nullptr;
}

Offer<Lease> Coordinator::grant(const JobRecord& job, std::int64_t worker) {
  Change granted = change();
  const IsHere here = membership_.here(granted.now);
  const std::optional<std::int64_t> part = parts_.part_for(job, worker, here);
  if (!part) return {};
  const auto newest = job.spec.asynchronous() ? store_.newest_task(job.id, *part) : std::nullopt;
  const std::uint64_t count = speeds_.count_for(job, worker, here, granted.now);
  const TaskRecord task = parts_.issue(granted, worker, *part, count, newest);
  commit(granted);
  hear(worker, 0);  // its wait is over
  leases_.renew(task, granted.now);
  stragglers_.note_issued(task);
  roster_.note_phase(name_of_worker(worker), "", granted.now);
  return {OfferKind::task, parts_.lease_of(task)};
}

TaskRecord Coordinator::task_of(const std::string& id) {
  const auto found = state_.tasks.find(id);
  if (found != state_.tasks.end()) return found->second;
  std::optional<TaskRecord> stored = store_.find_task(id);
  if (stored) return *stored;
  // Its workers must end as if it had only been stopped.
  const auto job = state_.jobs.find(parse_integer(id.substr(0, id.find('-'))).value_or(0));
  if (job != state_.jobs.end() && job->second.removed)
    throw Error(Errc::refused, "late: job " + std::to_string(job->first) + " has ended");
  throw Error(Errc::not_found, "there is no task " + id);
}

double Coordinator::heartbeat(std::int64_t worker, const std::string& id, const Beat& beat) {
  advance();
  hear(worker, 0);
  TaskRecord task = task_of(id);
  if (task.worker != worker)
    throw Error(Errc::refused, "task " + id + " belongs to another worker");
  if (const auto why = acceptance_.unwanted(task)) {
    Change missed = change();
    speeds_.learn_unfinished(missed, task);
    commit(missed);
    throw Error(Errc::refused, *why);
  }
  // Return a dead lease to its worker if the part is still free, so that its work is not lost.
  const RoundRecord* round = state_.open_round();
  if (task.state == TaskState::dead && round != nullptr && leases_.held_by(worker) == nullptr &&
      parts_.free(task.part)) {
    task.state = TaskState::leased;
    task.round = round->round;
    Change revived = change();
    revived.batch.tasks.push_back(task);
    commit(revived);
    stragglers_.note_issued(task);
  }
  if (!held(task)) throw Error(Errc::refused, "the lease of task " + id + " is no longer held");
  leases_.renew(task, clock_());
  const std::string name = name_of_worker(worker);
  roster_.note_phase(name, beat.phase, clock_());
  if (beat.trouble.empty()) {
    failures_.clear(task.job, name, FailureKind::retrying);
  } else {
    note_failure(task.job, name, {FailureKind::retrying, beat.trouble});
  }
  Change stuck = change();
  stragglers_.note_beat(stuck, task, beat);
  if (commit(stuck)) ++openings_;
  return state_.jobs.at(task.job).spec.lease_s;
}

void Coordinator::give_up(std::int64_t worker, const std::string& id, const std::string& failure,
                          FailureKind kind) {
  advance();
  hear(worker, 0);
  const TaskRecord* task = leases_.held_by(worker);
  if (task == nullptr || task->id != id) return;
  if (!failure.empty()) {
    note_failure(task->job, name_of_worker(worker),
                 {.kind = kind, .why = failure, .took = clock_() - task->issued});
  }
  Change given_up = change();
  given_up.batch.tasks.push_back(*task);
  given_up.batch.tasks.back().state = TaskState::dead;
  given_up.tell(task->job, task->round, "given_up",
                state_.workers.at(worker).name + ", part " + std::to_string(task->part));
  commit(given_up);
  leases_.end(id);
  ++openings_;
}

std::pair<std::int64_t, std::string> Coordinator::holder_of(std::int64_t worker,
                                                            const std::string& id) const {
  const TaskRecord* task = leases_.held_by(worker);
  if (task == nullptr || task->id != id)
    throw Error(Errc::refused, "the lease of task " + id + " is no longer held");
  return {task->job, state_.workers.at(worker).name};
}

TaskRecord Coordinator::judge(std::int64_t worker, const std::string& id, bool is_piece) {
  advance();
  hear(worker, 0);
  TaskRecord task = task_of(id);
  const Judgement judgement = acceptance_.judge(task, worker);
  if (judgement.can_count()) return task;
  Change refused = change();
  if (!is_piece || judgement.standing != Standing::repeated)
    acceptance_.count_refusal(refused, task, worker, judgement);
  commit(refused);
  if (judgement.standing == Standing::late) leases_.end(id);
  throw Error(Errc::refused, judgement.why);
}

Admission Coordinator::admit(std::int64_t worker, const std::string& id, bool is_piece) {
  const TaskRecord task = judge(worker, id, is_piece);
  // An upload may take longer than a lease lasts, so it starts with a full length.
  if (state_.tasks.contains(id) && held(task)) leases_.renew(task, clock_());
  Admission admission = acceptance_.admission_of(task);
  if (const double limit = usual_norm_.limit(state_.jobs.at(task.job)); limit > 0)
    admission.norm_limit = admission.norm_limit > 0 ? std::min(admission.norm_limit, limit) : limit;
  return admission;
}

void Coordinator::refuse_another(const TaskRecord& task) {
  Change repeated = change();
  acceptance_.count_repeated(repeated, task);
  commit(repeated);
  throw Error(Errc::refused, "task " + task.id + " already has a different result");
}

std::vector<Blame> Coordinator::screen(std::int64_t worker, const std::string& id,
                                       const CheckedResult& result,
                                       const std::vector<TensorScale>& scales) {
  TaskRecord task = judge(worker, id);
  if (task.state == TaskState::accepted) return {};
  task.round = places_.next(state_.jobs.at(task.job));
  task.report = result.report;
  task.sizes = result.sizes;
  std::vector<Blame> blamed = screening_.judge(task, scales);
  if (blamed.empty()) return blamed;
  if (blamed.front().task.id == id) {
    reject(worker, id, blamed.front().why);
    return blamed;
  }
  Change revoked = change();
  acceptance_.revoke(revoked, blamed);
  commit(revoked);
  screening_.forget();
  for (const Blame& one : blamed) rest_sender(one.task);
  return blamed;
}

// Lets other workers try first: whatever made this result invalid would probably spoil the
// worker's next one.
void Coordinator::rest_sender(const TaskRecord& refused) {
  membership_.rest(refused.worker, clock_() + millis(state_.jobs.at(refused.job).spec.lease_s));
  ++openings_;
}

Verdict Coordinator::accept(std::int64_t worker, const std::string& id,
                            const CheckedResult& result) {
  const TaskRecord task = judge(worker, id);
  const bool again = task.state == TaskState::accepted;
  if (again && task.digest != result.digest) refuse_another(task);
  Change accepted = change();
  if (again) {
    acceptance_.count_repeated(accepted, task);
  } else {
    acceptance_.accept(accepted, task, result);
  }
  commit(accepted);
  if (again) return Verdict::again;
  screening_.add(accepted.batch.tasks.front());
  if (result.report.dataset == kOwnDataset) stragglers_.note_own_data();
  stragglers_.note_accepted(accepted.batch.tasks.front());
  progress_ = accepted.now;
  blocked_.reset();
  failures_.clear(task.job, name_of_worker(worker));
  roster_.note_speed(name_of_worker(worker), state_.member(task.job, worker).speed, accepted.now);
  for (const TaskRecord& done : accepted.batch.tasks) leases_.end(done.id);
  if (state_.jobs.at(task.job).spec.asynchronous()) ++openings_;
  return Verdict::accepted;
}

void Coordinator::reject(std::int64_t worker, const std::string& id, const std::string& why) {
  const TaskRecord task = judge(worker, id);
  if (task.state == TaskState::accepted) refuse_another(task);
  Change rejected = change();
  acceptance_.reject(rejected, task, why);
  commit(rejected);
  leases_.end(id);
  rest_sender(task);
  if (acceptance_.all_refused())
    stop(task.job, "all results of round " + std::to_string(task.round) + " were refused: " + why);
}

Offer<EvaluationLease> Coordinator::next_evaluation(std::int64_t worker, Millis wait) {
  advance();
  const JobRecord* job = job_of_worker(worker, {});
  hear(worker, wait);
  if (job == nullptr) return {};
  const std::optional<WeightsRecord> next = measurements_.next_for(*job, worker);
  if (next) {
    measurements_.claim(*next, worker, clock_());
    return {OfferKind::task, Measurements::lease_of(*job, *next)};
  }
  const bool done = job->state == JobState::finished && due_measurements(state_, *job).empty();
  return {done ? OfferKind::finished : OfferKind::wait, {}};
}

const WeightsRecord& Coordinator::weights_of(std::int64_t version) const {
  const auto found = state_.weights.find(version);
  if (found != state_.weights.end()) return found->second;
  throw Error(Errc::not_found, "there are no weights of version " + std::to_string(version));
}

double Coordinator::renew_claim(std::int64_t worker, std::int64_t version) {
  advance();
  hear(worker, 0);
  const WeightsRecord& weights = weights_of(version);
  measurements_.renew(weights, worker, clock_());
  return state_.jobs.at(weights.job).spec.lease_s;
}

void Coordinator::give_up_claim(std::int64_t worker) {
  hear(worker, 0);
  measurements_.give_up(worker);
  ++openings_;
}

void Coordinator::measured(std::int64_t worker, const Measurement& measurement) {
  advance();
  hear(worker, 0);
  const JobRecord& job = state_.jobs.at(weights_of(measurement.weights).job);
  Change recorded = change();
  measurements_.record(recorded, worker, measurement);
  if (commit(recorded)) ++openings_;
  measurements_.release(measurement.weights);
  if (job.state == JobState::finished || closes_last(job.id)) return;
  if (const std::string why = reason_to_stop(state_, job); !why.empty())
    stop(job.id, why, StopCause::rule);
}

}  // namespace frag::rounds
