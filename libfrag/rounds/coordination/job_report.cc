// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/coordination/job_report.h"
#include "libfrag/rounds/abilities.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <optional>

namespace frag::rounds {
namespace {

double seconds_between(Millis first, Millis last) {
  return static_cast<double>(std::max<Millis>(0, last - first)) / 1000;
}

RoundStatus round_status(const RoundRecord& round, std::int64_t nodes, const Traffic& traffic,
                         Millis now) {
  RoundStatus status;
  static_cast<RoundCounts&>(status) = round;
  if (!over(round)) {
    status.received += traffic.received;
    status.sent += traffic.sent;
  }
  status.round = round.round;
  status.state = name_of(round.state);
  status.nodes = nodes;
  status.opened = static_cast<double>(round.opened) / 1000;
  status.weights = round.weights;
  status.staleness = round.staleness;
  status.loss = round.loss;
  status.accuracy = round.accuracy;
  status.seconds = seconds_between(round.opened, round.closed != 0 ? round.closed : now);
  return status;
}

// When the job ended; nullopt if it has not.
std::optional<Millis> end_of(const State& state, std::int64_t job) {
  if (state.job(job).state != JobState::finished) return std::nullopt;
  const auto after = state.rounds.lower_bound({job + 1, 0});
  const bool has_rounds = after != state.rounds.begin() && std::prev(after)->first.first == job;
  return has_rounds ? std::prev(after)->second.closed : 0;
}

}  // namespace

WorkerStatus JobReport::worker_status(const WorkerRecord& worker, const MemberRecord& member,
                                      Millis now) const {
  WorkerStatus status;
  status.name = worker.name;
  status.taken = member.taken;
  status.late = member.late;
  status.speed = member.speed;
  if (const auto heard = membership_.last_heard(worker.id))
    status.heard = seconds_between(*heard, now);
  if (leases_.held_by(worker.id) != nullptr) {
    status.state = "training";
  } else if (measurements_.measures(worker.id, now)) {
    status.state = "measuring";
  } else {
    constexpr Millis kBetweenCalls = 5'000;
    const std::optional<Millis> end = end_of(state_, member.job);
    // A worker ends with its job, but only one that has called since then can know of it.
    status.state = end && membership_.has_called_since(worker.id, *end)            ? "left"
                   : !membership_.is_here(worker.id, now)                          ? "gone"
                   : !membership_.has_called_since(worker.id, now - kBetweenCalls) ? "silent"
                   : end                                                           ? "left"
                                                                                   : "waiting";
  }
  return status;
}

void JobReport::add_rounds(JobStatus& status, std::int64_t most_rounds, const Traffic& traffic,
                           Millis now) const {
  const auto end = state_.rounds.lower_bound({status.job + 1, 0});
  for (auto round = state_.rounds.lower_bound({status.job, 0}); round != end; ++round) {
    RoundStatus one = round_status(round->second, status.nodes, traffic, now);
    if (round->first.second + most_rounds <= std::prev(end)->first.second) {
      status.earlier.add(one);
    } else {
      status.history.push_back(std::move(one));
    }
  }
}

// Adds the job's members and, while it is unfinished, workers that have no job yet.
void JobReport::add_workers(JobStatus& status, const JobRecord& job, Millis now) const {
  for (const auto& [id, worker] : state_.workers) {
    const bool is_member = state_.members.contains({job.id, id});
    if (is_member || (job.state != JobState::finished && membership_.is_free(id, now))) {
      status.workers.push_back(worker_status(worker, state_.member(job.id, id), now));
    }
  }
}

std::string JobReport::stranded(Millis progress, Millis now) const {
  const JobRecord* job = state_.unfinished_job();
  const double idle = seconds_between(progress, now);
  if (job != nullptr && job->state == JobState::awaiting_weights && idle > job->spec.deadline_s)
    return "its first weights have not arrived; stop it, so that other jobs can start";
  if (state_.open_round() == nullptr || job->state != JobState::open) return {};
  const auto is_here = [&](const auto& entry) { return membership_.is_here(entry.first, now); };
  if (idle > job->spec.lease_s && std::ranges::none_of(state_.workers, is_here))
    return "no worker is connected";
  const auto takes_part = [&](const auto& entry) {
    return is_here(entry) && entry.second.job == job->id;
  };
  if (idle > job->spec.lease_s && !unsuitability(job->spec, {}).empty() &&
      std::ranges::none_of(state_.workers, takes_part))
    return "no worker that is connected can take its tasks; start frag worker of this release";
  // The deadline of a computation is short, because it only lets others take over.
  constexpr double kLongestPart = 600;
  if (idle <= job->spec.deadline_s || (job->spec.compute && idle <= kLongestPart)) return {};
  return "no result has counted for longer than deadline_s; see in a worker's output whether it "
         "reaches the dataset, and how long a task takes";
}

std::string JobReport::shortage(Millis now) const {
  const JobRecord* job = state_.unfinished_job();
  if (job == nullptr || job->state != JobState::open) return {};
  std::int64_t able = 0, all = 0;
  std::string example;
  for (const auto& [id, worker] : state_.workers) {
    const Abilities* can = membership_.abilities_of(id);
    if (can == nullptr || !membership_.is_here(id, now)) continue;
    const std::string why = worker.job == job->id ? "" : unsuitability(job->spec, *can);
    ++all;
    if (why.empty() && ++able == job->spec.nodes) return {};
    if (!why.empty() && example.empty()) example = worker.name + " cannot, because " + why;
  }
  if (example.empty()) return {};
  return std::to_string(able) + " of " + std::to_string(all) + " can take this job; " + example;
}

// A worker's first task also fetches all weights and images, so it says nothing about the others.
std::string limit_of_links(const JobSpec& job, const JobStatus& status) {
  constexpr double kLeastSeconds = 1;
  std::vector<double> shares;
  for (const WorkerStatus& worker : status.workers) {
    const std::optional<Spent>& spent = worker.activity.spent;
    if (!spent || worker.taken + worker.late < 3 || worker.state == "gone") continue;
    const double moving = spent->transfer_s();
    shares.push_back(moving < kLeastSeconds ? 0 : moving / (moving + spent->compute_s));
  }
  std::ranges::sort(shares);
  if (shares.empty() || shares[shares.size() / 2] <= 0.5) return {};
  const char* remedy = job.compression.bits == 1 ? "raise count in [sample]"
                                                 : "set bits = 1, or raise count in [sample]";
  if (job.compression.wire != Wire::bits) remedy = "use wire = \"bits\" in [compression]";
  if (job.compute) remedy = "use workers that are nearer to the aggregator";
  return "a typical worker spends " + std::to_string(std::lround(100 * shares[shares.size() / 2])) +
         " % of its time on transfers; to lower that, " + remedy;
}

JobStatus JobReport::status(std::int64_t id, std::int64_t most_rounds, const Traffic& traffic,
                            Millis now) const {
  const JobRecord& job = state_.job(id);
  JobStatus status;
  status.job = id;
  status.name = job.spec.name;
  status.state = name_of(job.state);
  status.stopped = job.stopped;
  status.reason = job.reason;
  status.rule = job.spec.rule.name;
  status.nodes = job.spec.nodes;
  status.rounds = job.spec.rounds;
  status.needed = job.spec.needed();
  status.weights = job.weights;
  add_rounds(status, most_rounds, traffic, now);
  status.owner = job.owner;
  status.identity = job.identity;
  if (had_its_turn(job)) add_workers(status, job, now);
  for (const auto& [version, record] : state_.measurements) {
    if (record.job == id) status.measurements.push_back(record.measurement);
  }
  for (const auto& [number, event] : state_.events) {
    if (event.job != id) continue;
    status.events.push_back(
        {number, static_cast<double>(event.when) / 1000, event.round, event.kind, event.text});
  }
  return status;
}

}  // namespace frag::rounds
