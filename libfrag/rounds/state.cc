// SPDX-License-Identifier: Apache-2.0
#include "libfrag/rounds/state.h"

#include <iterator>

#include "libfrag/base/error.h"

namespace frag::rounds {
namespace {

template <class Map, class Record, class Key>
void put_all(Map& map, const std::vector<Record>& records, const Key& key) {
  for (const Record& record : records) map.insert_or_assign(key(record), record);
}

template <class Record, class Map>
std::vector<Record> values(const Map& map) {
  std::vector<Record> list;
  for (const auto& [key, record] : map) list.push_back(record);
  return list;
}

void unlist_worker(State& state, std::int64_t id) {
  const auto found = state.workers.find(id);
  if (found == state.workers.end()) return;
  state.worker_by_name.erase(found->second.name);
  state.worker_by_token.erase(found->second.token_sha256);
}

void erase_records_of(State& state, const JobRecord& job) {
  const auto is_its = [&](const auto& entry) { return entry.second.job == job.id; };
  std::erase_if(state.rounds, is_its);
  std::erase_if(state.members, is_its);
  std::erase_if(state.measurements, is_its);
  std::erase_if(state.weights,
                [&](const auto& entry) { return is_its(entry) && entry.first != job.weights; });
  state.tasks.erase_rounds([&](std::int64_t of_job, std::int64_t) { return of_job == job.id; });
}

}  // namespace

bool Batch::empty() const {
  return jobs.empty() && rounds.empty() && tasks.empty() && workers.empty() && members.empty() &&
         weights.empty() && measurements.empty() && events.empty() && forgotten.empty();
}

void State::apply(const Batch& batch) {
  for (const JobRecord& job : batch.jobs) {
    if (job.removed && jobs.contains(job.id)) erase_records_of(*this, job);
    jobs.insert_or_assign(job.id, job);
    const auto order = [](const JobRecord& one) { return std::pair(one.turn, one.id); };
    if (had_its_turn(job) && (current == 0 || order(job) > order(jobs.at(current))))
      current = job.id;
  }
  put_all(rounds, batch.rounds,
          [](const RoundRecord& round) { return Pair(round.job, round.round); });
  for (const TaskRecord& task : batch.tasks) tasks.put(task);
  for (const std::int64_t worker : batch.forgotten) {
    unlist_worker(*this, worker);
    workers.erase(worker);
  }
  for (const WorkerRecord& worker : batch.workers) {
    unlist_worker(*this, worker.id);
    workers.insert_or_assign(worker.id, worker);
    worker_by_name[worker.name] = worker_by_token[worker.token_sha256] = worker.id;
  }
  put_all(members, batch.members,
          [](const MemberRecord& member) { return Pair(member.job, member.worker); });
  put_all(weights, batch.weights, [](const WeightsRecord& weight) { return weight.version; });
  put_all(measurements, batch.measurements,
          [](const MeasurementRecord& record) { return record.measurement.weights; });
  put_all(events, batch.events, [](const EventRecord& event) { return event.number; });
  while (events.size() > kEventsKept) events.erase(events.begin());
}

void State::drop_closed_tasks() {
  tasks.erase_rounds([&](std::int64_t job, std::int64_t number) {
    const auto round = rounds.find({job, number});
    return jobs.at(job).state == JobState::finished ||
           (round != rounds.end() && over(round->second));
  });
}

const JobRecord& State::job(std::int64_t id) const {
  const auto found = jobs.find(id);
  if (found == jobs.end()) throw Error(Errc::not_found, "there is no job " + std::to_string(id));
  if (found->second.removed)
    throw Error(Errc::not_found, "job " + std::to_string(id) + " was removed");
  return found->second;
}

const JobRecord* State::unfinished_job() const {
  if (current == 0) return nullptr;
  const JobRecord& job = jobs.at(current);
  return job.state == JobState::finished ? nullptr : &job;
}

const RoundRecord* State::current_round() const {
  const JobRecord* job = unfinished_job();
  if (job == nullptr || job->state == JobState::awaiting_weights) return nullptr;
  return &std::prev(rounds.lower_bound({job->id + 1, 0}))->second;
}

const RoundRecord* State::open_round() const {
  const RoundRecord* round = current_round();
  return round != nullptr && round->state == RoundState::open ? round : nullptr;
}

const RoundRecord* State::closing_round() const {
  const RoundRecord* round = current_round();
  return round != nullptr && round->state == RoundState::closing ? round : nullptr;
}

const RoundRecord& State::round_of(const TaskRecord& task) const {
  // If the task's round has not opened yet, this finds the job's newest one.
  return std::prev(rounds.upper_bound({task.job, task.round}))->second;
}

bool State::asynchronous(const TaskRecord& task) const {
  return jobs.at(task.job).spec.asynchronous();
}

MemberRecord State::member(std::int64_t job, std::int64_t worker) const {
  const auto found = members.find({job, worker});
  if (found != members.end()) return found->second;
  MemberRecord fresh;
  fresh.job = job;
  fresh.worker = worker;
  return fresh;
}

std::vector<const MemberRecord*> State::members_of(std::int64_t job) const {
  std::vector<const MemberRecord*> list;
  const auto end = members.lower_bound({job + 1, 0});
  for (auto one = members.lower_bound({job, 0}); one != end; ++one) list.push_back(&one->second);
  return list;
}

std::int64_t State::next_version() const {
  return weights.empty() ? 0 : weights.rbegin()->first + 1;
}

Batch State::records() const {
  Batch batch;
  batch.jobs = values<JobRecord>(jobs);
  batch.rounds = values<RoundRecord>(rounds);
  batch.tasks = values<TaskRecord>(tasks);
  batch.workers = values<WorkerRecord>(workers);
  batch.members = values<MemberRecord>(members);
  batch.weights = values<WeightsRecord>(weights);
  batch.measurements = values<MeasurementRecord>(measurements);
  batch.events = values<EventRecord>(events);
  return batch;
}

}  // namespace frag::rounds
