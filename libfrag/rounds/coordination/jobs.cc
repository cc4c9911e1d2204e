// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/jobs.h"

#include <algorithm>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/rounds/coordination/places.h"
#include "libfrag/rounds/coordination/queue.h"
#include "libfrag/rounds/millis.h"
#include "libfrag/rounds/rules/catalog.h"

namespace frag::rounds {
namespace {

std::string job_text(const JobRecord& job) {
  return "job " + std::to_string(job.id) + " (" + job.spec.name + ")";
}

RoundRecord first_round(const JobRecord& job, Millis now) {
  RoundRecord record;
  record.job = job.id;
  record.round = 1;
  record.base = job.weights;
  record.opened = now;
  record.deadline = now + millis(job.spec.deadline_s);
  return record;
}

}  // namespace

void finish(Change& change, JobRecord& job, const std::string& why) {
  job.state = JobState::finished;
  job.reason = why;
  job.spec.calls = nullptr;  // they name its classes, and the record outlasts its removal
  change.tell(job.id, 0, job.stopped ? "stopped" : "finished", why);
}

void Jobs::refuse_second_job() const {
  const JobRecord* job = state_.unfinished_job();
  if (job == nullptr && due())
    throw Error(Errc::refused, "other jobs wait in the queue; join it with `frag submit --queue`");
  if (job == nullptr) return;
  const char* const way_out =
      closes_last(job->id)
          ? "it ends once its last round has closed; stop it again to give this round up"
          : "follow it with `frag status --watch`, or end it with `frag job stop`; with "
            "`frag submit --queue`, a job waits for its turn";
  throw Error(Errc::refused, job_text(*job) +
                                 (job->state == JobState::awaiting_weights ? " awaits its weights"
                                  : job->state == JobState::paused         ? " is paused"
                                                                           : " is open") +
                                 ": one job runs at a time; " + way_out);
}

void Jobs::refuse_long_queue() const {
  const auto waiting = std::ranges::count_if(state_.jobs, [](const auto& entry) {
    return !had_its_turn(entry.second) && entry.second.state != JobState::finished;
  });
  if (static_cast<std::size_t>(waiting) < kMostQueued) return;
  throw Error(Errc::refused, "the queue has " + std::to_string(kMostQueued) +
                                 " jobs, its limit; submit later, or stop some of them");
}

std::int64_t Jobs::next_turn() const {
  return state_.current == 0 ? 1 : state_.jobs.at(state_.current).turn + 1;
}

std::int64_t Jobs::submit(Change& change, const JobSpec& spec, const Submitter& by) const {
  JobRecord job;
  if (by.queues) {
    refuse_long_queue();
  } else {
    refuse_second_job();
    job.turn = next_turn();
  }
  job.owner = by.name;
  job.by_queue = by.queues;
  job.invited = by.invited;
  job.identity = by.identity;
  job.id = state_.jobs.empty() ? 1 : state_.jobs.rbegin()->first + 1;
  job.spec = spec;
  job.spec.rule = complete(spec.rule);
  job.last_round = spec.rounds;
  change.batch.jobs.push_back(job);
  change.tell(job.id, 0, "submitted",
              spec.name + ": " + count_of(static_cast<std::uint64_t>(spec.rounds), "round"));
  return job.id;
}

bool Jobs::awaits(std::int64_t id, const std::string& digest) const {
  const JobRecord& job = state_.job(id);
  if (job.state == JobState::awaiting_weights) return true;
  const auto round = state_.rounds.find({id, 1});
  if (round == state_.rounds.end() && job.state != JobState::queued)
    throw Error(Errc::refused, job_text(job) + " was stopped");
  if ((job.by_queue ? job.first_digest : state_.weights.at(round->second.base).digest) != digest) {
    throw Error(Errc::refused, job_text(job) + " already has different first weights");
  }
  return false;
}

std::int64_t Jobs::open(Change& change, std::int64_t id, const std::string& digest,
                        std::uint64_t bytes) const {
  JobRecord job = state_.job(id);
  if (!awaits(id, digest)) return had_its_turn(job) ? state_.rounds.at({id, 1}).base : -1;
  if (!job.by_queue) return begin(change, job, digest, bytes);
  job.state = JobState::queued;
  job.first_digest = digest;
  job.first_bytes = bytes;
  change.batch.jobs.push_back(job);
  change.tell(id, 0, "queued", job.owner.empty() ? "" : "by " + job.owner);
  return -1;
}

std::optional<std::int64_t> Jobs::due() const {
  if (state_.unfinished_job() != nullptr) return std::nullopt;
  const std::vector<std::int64_t> order = queue_order(state_);
  return order.empty() ? std::nullopt : std::optional(order.front());
}

void Jobs::start(Change& change, std::int64_t id) const {
  if (due() != id) throw Error(Errc::internal, "start() was called for a job that is not due");
  JobRecord job = state_.job(id);
  job.turn = next_turn();
  begin(change, job, job.first_digest, job.first_bytes);
}

void Jobs::remove(Change& change, std::int64_t id) const {
  JobRecord job = state_.job(id);
  if (job.state != JobState::finished)
    throw Error(Errc::refused, job_text(job) + " has not ended; stop it first");
  job.removed = true;
  change.batch.jobs.push_back(job);
  if (job.weights < 0) return;
  change.batch.weights.push_back(state_.weights.at(job.weights));
  change.batch.weights.back().pruned = true;
}

std::int64_t Jobs::begin(Change& change, JobRecord job, const std::string& digest,
                         std::uint64_t bytes) const {
  const std::int64_t id = job.id;
  job.state = JobState::open;
  job.weights = state_.next_version();
  change.batch.jobs.push_back(job);
  change.batch.rounds.push_back(first_round(job, change.now));
  change.batch.weights.push_back({job.weights, id, 0, digest, bytes, false});
  change.tell(id, 1, "opened", "weights " + std::to_string(job.weights));
  return job.weights;
}

void Jobs::pause(Change& change, std::int64_t id, const std::string& why) const {
  JobRecord job = state_.job(id);
  if (job.state == JobState::paused) return;
  if (job.state != JobState::open) throw Error(Errc::refused, job_text(job) + " is not running");
  job.state = JobState::paused;
  if (!ends_early(job)) job.reason = why;
  change.batch.jobs.push_back(job);
  change.tell(id, 0, "paused", why);
}

void Jobs::resume(Change& change, std::int64_t id) const {
  JobRecord job = state_.job(id);
  if (job.state == JobState::open) return;
  if (job.state != JobState::paused) throw Error(Errc::refused, job_text(job) + " is not paused");
  job.state = JobState::open;
  if (!ends_early(job)) job.reason.clear();
  change.batch.jobs.push_back(job);
  change.batch.rounds.push_back(*state_.current_round());
  change.batch.rounds.back().deadline = change.now + millis(job.spec.deadline_s);
  change.tell(id, 0, "resumed", "");
}

void Jobs::stop(Change& change, std::int64_t id, const std::string& why, StopCause cause) const {
  JobRecord job = state_.job(id);
  if (job.state == JobState::finished) return;
  job.stopped = cause == StopCause::other;
  const RoundRecord* round = had_its_turn(job) ? state_.current_round() : nullptr;
  if (round != nullptr && round->state == RoundState::closing && !closes_last(id)) {
    // The results of the closing round are final and useful: it closes as the last one.
    job.last_round = round->round;
    job.reason = why;
    Places(state_).drop_queued(change, job, *round);
  } else {
    finish(change, job, why);
    if (round != nullptr) {
      change.batch.rounds.push_back(*round);
      change.batch.rounds.back().state = RoundState::stopped;
      if (round->closed == 0) change.batch.rounds.back().closed = change.now;
    }
  }
  change.batch.jobs.push_back(job);
}

bool Jobs::closes_last(std::int64_t id) const {
  const RoundRecord* round = state_.closing_round();
  return round != nullptr && round->job == id && round->round >= state_.job(id).last_round;
}

}  // namespace frag::rounds
